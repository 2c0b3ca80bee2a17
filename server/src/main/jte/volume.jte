@import dev.mainstay.server.pages.Frame
@import dev.mainstay.server.pages.Show
@import dev.mainstay.server.pages.VolumePages
@import dev.mainstay.server.runs.RunKind
@param Frame frame
@param VolumePages.ClaimView view
@template.layout(frame = frame, title = "Volume " + view.claim(), body = @`
  <div class="heading"><h2 class="title">${view.claim()}</h2></div>
  @template.parts.live(view = view.state())
  @if(view.hasBackups())
    <section class="card" id="backups">
      <div class="heading">
        <h2>Backups</h2>
        @if(frame.isOperator() && view.getsBackups())
          @template.parts.start(frame = frame, kind = RunKind.VOLUME_BACKUP, button = "Back up now", body = @`<input type="hidden" name="claim" value="${view.claim()}">`)
        @endif
      </div>
      <div hx-get="${frame.base()}/volumes/backups?claim=${Show.query(view.claim())}${view.form().query()}" hx-trigger="load"><p class="empty">Reading the bucket.</p></div>
    </section>
  @endif
  @if(frame.isPlanner())
    @template.parts.live(view = view.move())
  @endif
`)
