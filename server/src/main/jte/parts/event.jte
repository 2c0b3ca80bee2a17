@import dev.mainstay.server.pages.Frame
@import dev.mainstay.server.pages.Show
@import dev.mainstay.server.timeline.TimelineEvent
@import java.util.Optional
@param Frame frame
@param TimelineEvent event
<li>
  <span class="muted">@template.parts.time(at = Optional.of(event.at()), style = "absolute")</span>
  <span><span class="badge ${Show.tone(event.state())}">${Show.sentence(event.state().replace("-", " "))}</span></span>
  <div>
    @if(event.node().isPresent())<a href="${frame.base()}/nodes/${event.node().get()}">${event.node().get()}</a>:@endif
    @if(event.run().isPresent())<a href="${frame.base()}/runs/${event.run().get()}">#${event.run().get()} ${event.what()}</a>@else${event.what()}@endif
    @if(!event.by().isEmpty())<span class="muted">${event.node().isPresent() ? "Seen by" : "by"} ${String.join(", ", event.by())}${event.approvedBy().map(", approved by "::concat).orElse("")}@if(event.node().isPresent()) at @template.parts.time(at = Optional.of(event.at()), style = "clock")@endif</span>@endif
    @if(!event.detail().isEmpty())<div class="muted small">@if(event.kind() == TimelineEvent.Kind.RUN)${event.detail()}@else@template.parts.text(frame = frame, text = event.detail())@endif</div>@endif
  </div>
</li>
