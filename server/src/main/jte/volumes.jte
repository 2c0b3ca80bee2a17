@import dev.mainstay.server.pages.Frame
@import dev.mainstay.server.pages.VolumePages
@import dev.mainstay.server.runs.RunKind
@param Frame frame
@param VolumePages.ListView view
@template.layout(frame = frame, title = "Volumes", body = @`
  <div class="heading">
    <h2 class="title">Volumes</h2>
    <a class="small" href="${frame.base()}/volumes?measure=true">Measure the disk usage</a>
    @if(frame.isOperator() && view.hasBackups())
      @template.parts.start(frame = frame, kind = RunKind.VOLUME_BACKUP, button = "Back up now", look = "primary")
    @endif
  </div>
  @template.parts.live(view = view.state())
  <section class="card">
    <h2>Backups</h2>
    @if(view.hasBackups())
      <p class="muted">The bucket also keeps the backups of claims that this cluster does not have.</p>
      <form class="fields" method="get" action="${frame.base()}/volumes/claim">
        <label>Claim<input name="claim" required placeholder="NAMESPACE/NAME" autocomplete="off" autocapitalize="off"></label>
        <button class="plain">Show its backups</button>
      </form>
    @else
      <p class="muted">Backups of volumes need <code>volumes.backup</code> in the cluster file.</p>
    @endif
  </section>
`)
