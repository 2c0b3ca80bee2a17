@import dev.mainstay.server.health.VolumeCheck
@import dev.mainstay.server.pages.Frame
@import dev.mainstay.server.runs.RunKind
@param Frame frame
@param VolumeCheck view
@template.layout(frame = frame, title = "Volumes", body = @`
  <section class="card">
    <div class="heading">
      <h2>Volumes</h2>
      <span class="muted small">Listed: @template.parts.time(at = view.listedAt(), missing = "not yet") · <a href="${frame.base()}/volumes?measure=true">Measure the disk usage</a></span>
      @if(frame.isOperator() && view.hasBackups())
        @template.parts.start(frame = frame, kind = RunKind.VOLUME_BACKUP, button = "Back up now", look = "primary")
      @endif
    </div>
    @if(!view.problems().isEmpty())
      @template.parts.problems(frame = frame, problems = view.problems())
    @endif
    @template.parts.volumeTable(frame = frame, check = view, volumes = view.volumes(), none = "The add-on local-storage has no volumes.")
  </section>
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
