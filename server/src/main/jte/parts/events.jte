@import dev.mainstay.server.pages.Frame
@import dev.mainstay.server.pages.Show
@import dev.mainstay.server.pages.TimelinePage
@import dev.mainstay.server.storage.Words
@import dev.mainstay.server.timeline.TimelineEvent
@import java.util.Optional
@param Frame frame
@param TimelinePage.View view
<section class="card">
  <div class="heading">
    <h2>Timeline</h2>
    <nav class="kinds" aria-label="Kinds of events">
      <a href="${frame.base()}/timeline" aria-current="${String.valueOf(view.kind().isEmpty())}">All</a>
      @for(String kind : Words.all(TimelineEvent.Kind.class))
        <a href="${frame.base()}/timeline?kind=${kind}" aria-current="${String.valueOf(view.kind().equals(kind))}">${Show.sentence(kind)}</a>
      @endfor
    </nav>
  </div>
  <p class="muted small">Failovers and runs from the command line appear after the next check that reaches the nodes.</p>
  @if(view.page().events().isEmpty())
    <p class="empty">No events have been recorded.</p>
  @else
    <ol class="list events">
      @for(TimelineEvent event : view.page().events())
        <li>
          <span class="muted">@template.parts.time(at = Optional.of(event.at()), style = "absolute")</span>
          <span><span class="badge ${Show.tone(event.state())}">${Show.sentence(event.state().replace("-", " "))}</span></span>
          <div>
            @if(event.node().isPresent())<a href="${frame.base()}/nodes/${event.node().get()}">${event.node().get()}</a>:@endif
            @if(event.run().isPresent())<a href="${frame.base()}/runs/${event.run().get()}">#${event.run().get()} ${event.what()}</a>@else${event.what()}@endif
            @if(!event.by().isEmpty())<span class="muted">${event.node().isPresent() ? "Seen by" : "by"} ${String.join(", ", event.by())}@if(event.node().isPresent()) at @template.parts.time(at = Optional.of(event.at()), style = "clock")@endif</span>@endif
            @if(!event.detail().isEmpty())<div class="muted small">@template.parts.text(frame = frame, text = event.detail())</div>@endif
          </div>
        </li>
      @endfor
    </ol>
  @endif
  @if(view.page().next().isPresent())<p><a href="${frame.base()}/timeline?kind=${view.kind()}&amp;skip=${view.page().next().get()}">Older events</a></p>@endif
</section>
