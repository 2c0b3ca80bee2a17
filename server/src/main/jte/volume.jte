@import dev.mainstay.server.pages.Frame
@import dev.mainstay.server.pages.Show
@import dev.mainstay.server.pages.VolumePages
@import dev.mainstay.server.runs.RunKind
@param Frame frame
@param VolumePages.ClaimView view
!{var volume = view.volume();}
!{gg.jte.Content claim = @`<input type="hidden" name="claim" value="${view.claim()}">`;}
@template.layout(frame = frame, title = "Volume " + view.claim(), body = @`
  <div class="heading"><h2 class="title">${view.claim()}</h2><span class="muted small">Listed: @template.parts.time(at = view.check().listedAt(), missing = "not yet")</span></div>
  <section class="card">
    @if(!view.problems().isEmpty())
      @template.parts.problems(frame = frame, problems = view.problems())
    @endif
    @template.parts.volumeTable(frame = frame, check = view.check(), volumes = volume.stream().toList(), none = "The add-on local-storage has no volume for this claim.")
  </section>
  @if(view.check().hasBackups())
    <section class="card">
      <div class="heading">
        <h2>Backups</h2>
        @if(frame.isOperator() && volume.filter(one -> !one.backups().equals("off")).isPresent())
          @template.parts.start(frame = frame, kind = RunKind.VOLUME_BACKUP, button = "Back up now", body = claim)
        @endif
      </div>
      <div hx-get="${frame.base()}/volumes/backups?claim=${Show.query(view.claim())}" hx-trigger="load"><p class="empty">Reading the bucket.</p></div>
    </section>
  @endif
  @if(frame.isPlanner() && volume.isPresent())
    <section class="card">
      <h2>Move</h2>
      <p class="muted">Move the volume, and the other volumes of its pods, to another node. The pods pause while the last changes are copied.</p>
      @template.parts.start(frame = frame, kind = RunKind.VOLUME_MOVE, button = "Plan the move", body = @`
        ${claim}
        <label>New node<select name="target" required><option value="">choose a node</option>@template.parts.options(values = view.nodes())</select></label>
      `)
    </section>
  @endif
  @if(frame.isAdmin() && view.check().hasBackups())
    <section class="card">
      <h2>Restore</h2>
      <p class="muted">Restore a backup, and restart the pods. The replaced data is kept until you discard it.</p>
      @template.parts.start(frame = frame, kind = RunKind.VOLUME_RESTORE, button = "Plan the restore", body = @`
        ${claim}
        <label>Backup ID or time<input name="backup" list="backups" placeholder="latest" autocomplete="off" autocapitalize="off"></label>
        <label>Node<select name="target"><option value="">its current node, or a suitable one</option>@template.parts.options(values = view.nodes())</select></label>
        <label>Into another claim (optional)<input name="newClaim" placeholder="NAMESPACE/NAME" autocomplete="off" autocapitalize="off"></label>
      `)
    </section>
  @endif
  @if(frame.isAdmin() && volume.filter(one -> !one.copies().isEmpty() || !one.transfer().isEmpty()).isPresent())
    <section class="card">
      <h2>Unused copies</h2>
      <p class="muted">An undo cancels an unfinished move or restore, or returns to the data that a restore has replaced. Discarding permanently deletes the copies that are not in use.</p>
      <div class="actions">
        @template.parts.start(frame = frame, kind = RunKind.VOLUME_UNDO, button = "Plan the undo", body = claim)
        @template.parts.start(frame = frame, kind = RunKind.VOLUME_DISCARD, button = "Plan to discard", body = claim)
      </div>
    </section>
  @endif
`)
