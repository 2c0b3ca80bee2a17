@import dev.mainstay.operations.json.VolumesJson
@import dev.mainstay.server.pages.Frame
@import dev.mainstay.server.pages.Show
@import dev.mainstay.server.pages.VolumePages
@import dev.mainstay.server.runs.RunKind
@import java.time.Instant
@import java.util.List
@import java.util.Optional
@param Frame frame
@param VolumePages.BackupsView view
!{List<VolumesJson.Backup> backups = view.list().backups();}
!{VolumePages.RestoreForm form = view.form();}
!{gg.jte.Content claim = @`<input type="hidden" name="claim" value="${view.claim()}">`;}
<%-- A link has chosen the options. A row's button would ignore them, and replace this claim's own data. --%>
!{boolean hasButtons = frame.isAdmin() && form.query().isEmpty();}
@if(!view.list().problems().isEmpty())
  @template.parts.problems(frame = frame, problems = view.list().problems())
@endif
@if(!backups.isEmpty())
  @template.parts.table(label = "Backups", columns = hasButtons ? List.of("ID", "Taken", "Age", "Size", "Kind", "") : List.of("ID", "Taken", "Age", "Size", "Kind"), rows = @`
    @for(VolumesJson.Backup backup : backups)
      !{Optional<Instant> time = Optional.of(Instant.parse(backup.time()));}
      <tr>
        <td><code>${backup.id()}</code></td><td>@template.parts.time(at = time, style = "exact")</td><td>@template.parts.time(at = time)</td><td>${Show.bytes(backup.bytes())}</td><td>${backup.kind()}@if(backup.otherCluster()) <span class="badge warn">From another cluster</span>@endif</td>
        @if(hasButtons)
          <td>
            @template.parts.start(frame = frame, kind = RunKind.VOLUME_RESTORE, button = backup.kind().equals("dump") ? "Restore as a new claim" : "Restore", layout = "inline", body = @`
              ${claim}<input type="hidden" name="backup" value="${backup.id()}">
              @if(backup.kind().equals("dump"))<input type="hidden" name="newClaim" value="${view.claim()}-dump">@endif
            `)
          </td>
        @endif
      </tr>
    @endfor
  `)
  @if(frame.isAdmin())
    <h2>Restore to another node or claim</h2>
    <p class="muted">A restore restarts the pods, and keeps the data that it replaces as a copy. If the other claim exists, its data is replaced, and the plan asks you to accept that.</p>
    @template.parts.start(frame = frame, kind = RunKind.VOLUME_RESTORE, button = "Plan the restore", look = hasButtons ? "plain" : "primary", body = @`
      ${claim}
      <label>Backup<select name="backup" required>
        <option value="">choose an ID</option>
        @template.parts.options(values = backups.stream().map(VolumesJson.Backup::id).toList(), chosen = form.backup())
      </select></label>
      <label>Node<select name="target"><option value="">its current node, or a suitable one</option>@template.parts.options(values = view.nodes(), chosen = form.target())</select></label>
      <label>Into another claim<input name="newClaim" value="${form.newClaim()}" placeholder="NAMESPACE/NAME (optional)" size="28" autocomplete="off" autocapitalize="off"></label>
    `)
  @endif
@elseif(view.list().problems().isEmpty())
  <p class="empty">The bucket has no backup of this claim.</p>
@endif
