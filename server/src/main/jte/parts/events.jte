@import dev.mainstay.server.pages.Frame
@import dev.mainstay.server.pages.Show
@import dev.mainstay.server.pages.TimelinePage
@import dev.mainstay.server.storage.Words
@import dev.mainstay.server.timeline.TimelineEntry
@import dev.mainstay.server.timeline.TimelineEvent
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
  @if(view.entries().isEmpty())
    <p class="empty">No events have been recorded.</p>
  @else
    <ol class="list events">
      @for(TimelineEntry entry : view.entries())
        @if(entry.incident().isPresent())
          @template.parts.incident(frame = frame, incident = entry.incident().get())
        @else
          @template.parts.event(frame = frame, event = entry.event().orElseThrow())
        @endif
      @endfor
    </ol>
  @endif
  @if(view.next().isPresent())<p><a href="${frame.base()}/timeline?kind=${view.kind()}&amp;skip=${view.next().get()}">Older events</a></p>@endif
</section>
