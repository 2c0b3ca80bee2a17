@import dev.mainstay.server.pages.Frame
@import dev.mainstay.server.pages.Show
@import dev.mainstay.server.timeline.Incident
@import dev.mainstay.server.timeline.TimelineEvent
@import java.util.Optional
@param Frame frame
@param Incident incident
<li class="incident">
  <span class="muted">@template.parts.time(at = Optional.of(incident.startedAt()), style = "absolute")</span>
  <span>@if(incident.isOngoing())<span class="badge bad">Ongoing</span>@else<span class="badge idle">Past incident</span>@endif</span>
  <div>
    <strong>${incident.cause()}</strong>
    <div class="muted">
      @if(incident.isOngoing())
        Started @template.parts.time(at = Optional.of(incident.startedAt())).
      @elseif(incident.duration().isPresent())
        !{var duration = incident.duration().get();}
        Lasted ${duration.toHours() < 2 ? Show.duration(duration) : Show.minutes(duration.toMinutes())}.
      @else
        The duration is unknown, because no recovery was recorded.
      @endif
      @if(incident.occurrences() > 1)The fault occurred ${incident.occurrences()} times.@endif
      @if(incident.wasDown())The cluster was down.@endif
      ${incident.actions().isEmpty() ? "No failover or run was recorded." : "What Mainstay did:"}
    </div>
    @for(TimelineEvent action : incident.actions())
      <div>
        @if(action.node().isPresent())
          ${action.node().get()}: ${action.what()}
        @else
          @if(action.run().isPresent())<a href="${frame.base()}/runs/${action.run().get()}">#${action.run().get()} ${action.what()}</a>@else${action.what()}@endif
          (${action.state().replace("-", " ")}) <span class="muted">${action.detail()}</span>
        @endif
      </div>
    @endfor
  </div>
  <details data-key="${incident.startedAt().toString()}">
    <summary>@if(incident.events().size() < incident.eventCount())The last ${incident.events().size()} of @endif${Show.count(incident.eventCount(), "event")}</summary>
    <ol class="list consequences">
      @for(TimelineEvent event : incident.events())
        @template.parts.event(frame = frame, event = event)
      @endfor
    </ol>
  </details>
</li>
