@import dev.mainstay.server.pages.Frame
@import dev.mainstay.server.pages.Show
@import dev.mainstay.server.pages.VolumeState
@import dev.mainstay.server.runs.Run
@import java.util.Locale
<%-- The part of the pages about volumes that the browser refreshes. --%>
@param Frame frame
@param VolumeState view
@for(Run run : view.runs())
  <p class="notice ${Show.tone(run.state())}"><a href="${run.path()}">#${run.number()} ${run.request().kind().title()}</a>${run.request().options().isEmpty() ? "" : " (" + run.request().options() + ")"} is ${Show.label(run.state()).toLowerCase(Locale.ROOT)}.</p>
@endfor
@if(view.newer().isPresent())
  <section class="card"><p class="empty"><a href="${view.newer().get().path()}">#${view.newer().get().number()} ${view.newer().get().request().kind().title()}</a> has finished. Listing the volumes again.</p></section>
@elseif(view.claim().isPresent() && view.hasCopies() && view.check().error().isEmpty())
  <div hx-get="${frame.base()}/volumes/sizes?claim=${Show.query(view.claim().get())}" hx-trigger="load">@template.parts.volumeDetails(frame = frame, view = view)</div>
@else
  @template.parts.volumeDetails(frame = frame, view = view)
@endif
