@import dev.mainstay.server.health.Inspection
@import dev.mainstay.server.pages.Frame
@import dev.mainstay.server.pages.RunPages
@import dev.mainstay.server.runs.Backups
@import dev.mainstay.server.runs.RunKind
@import java.util.List
@param Frame frame
@param RunPages.BackupsView view
!{List<Backups.StoredBackup> backups = view.inspection().map(Inspection::backups).orElse(List.of());}
@template.layout(frame = frame, title = "Backups", body = @`
  <section class="card">
    <div class="heading">
      <h2>etcd backups</h2>
      <span class="muted small">Listed: @template.parts.time(at = view.inspection().map(Inspection::at), missing = "not yet")</span>
      @if(frame.isOperator())
        @template.parts.start(frame = frame, kind = RunKind.BACKUP, button = "Back up now", look = "primary")
      @endif
    </div>
    @for(String error : view.inspection().map(Inspection::errors).orElse(List.of()).stream().limit(3).toList())<p class="notice warn">@template.parts.text(frame = frame, text = error)</p>@endfor
    @if(backups.isEmpty())
      <p class="empty">No backups are known.</p>
    @else
      @template.parts.backupTable(backups = backups, showsNames = true, downloads = frame.isAdmin() ? frame.base() + "/backups" : "")
      <p class="muted small">Admins can download the backups that are stored on the console. A backup contains every Secret of the cluster.</p>
    @endif
  </section>
  @if(frame.isAdmin())
    <div class="columns">
      <section class="card">
        <h2>Restore</h2>
        <p class="muted">Replace the data of etcd with a backup. Everything written since then is lost. An encrypted backup needs the secret <code>age-identity</code>.</p>
        @template.parts.start(frame = frame, kind = RunKind.RESTORE, button = "Plan the restore", body = @`
          <label class="wide">Backup<select name="backup" required>@template.parts.options(values = backups.stream().map(Backups.StoredBackup::reference).toList())</select></label>
          @template.parts.checkboxes(legend = "If all masters are lost: those with a new machine", name = "replace", values = view.choices().masters())
          <label>Revision with their new addresses<input name="revision" type="number" min="1" placeholder="the current one"></label>
        `)
      </section>
      <section class="card">
        <h2>Recover</h2>
        <p class="muted">If etcd has permanently lost its quorum, rebuild it from a surviving master.</p>
        @template.parts.start(frame = frame, kind = RunKind.RECOVER, button = "Plan the recovery", body = @`
          @template.parts.checkboxes(legend = "Masters that are permanently lost", name = "lost", values = view.choices().masters())
        `)
        <h2>Undo</h2>
        <p class="muted">Return to the previous data after an interrupted restore or recovery.</p>
        @template.parts.start(frame = frame, kind = RunKind.UNDO, button = "Plan the undo", body = @`
          @template.parts.checkboxes(legend = "Masters that are permanently lost", name = "lost", values = view.choices().masters())
        `)
      </section>
    </div>
    <section class="card" id="rebuild">
      <h2>Rebuild</h2>
      <p class="muted">If all masters are permanently lost, create the missing servers, and restore etcd and the volumes from their buckets. Everything written since those backups is lost. A rebuild needs the secret <code>age-identity</code>. Plan it again to continue an unfinished rebuild.</p>
      @template.parts.start(frame = frame, kind = RunKind.REBUILD, button = "Plan the rebuild", body = @`
        <label>Backups until<input name="at" placeholder="2027-01-31T12:00:00Z" autocomplete="off"></label>
        <label>Nodes with a new machine<input name="replace" placeholder="m1, w1" autocomplete="off" autocapitalize="off"></label>
        <label>Claims that may start empty<input name="acceptLoss" placeholder="NAMESPACE/NAME" autocomplete="off" autocapitalize="off"></label>
        <label>Revision with new addresses<input name="revision" type="number" min="1" placeholder="the current one"></label>
      `)
      <p class="muted small">All fields are optional. Separate several names with commas. Name each node that has a new machine at its old address, and each unreachable server that you give up.</p>
    </section>
  @endif
`)
