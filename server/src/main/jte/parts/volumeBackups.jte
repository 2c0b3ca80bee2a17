@import dev.mainstay.operations.json.VolumesJson
@import dev.mainstay.server.pages.Frame
@import dev.mainstay.server.pages.Show
@import java.time.Instant
@import java.util.List
@import java.util.Optional
@param Frame frame
@param VolumesJson.Backups view
@if(!view.problems().isEmpty())
  @template.parts.problems(frame = frame, problems = view.problems())
@endif
@if(!view.backups().isEmpty())
  @template.parts.table(label = "Backups", columns = List.of("Taken", "ID", "Size", "Kind"), rows = @`
    @for(VolumesJson.Backup backup : view.backups())
      <tr><td>@template.parts.time(at = Optional.of(Instant.parse(backup.time())), style = "absolute")</td><td><code>${backup.id()}</code></td><td>${Show.bytes(backup.bytes())}</td><td>${backup.kind()}</td></tr>
    @endfor
  `)
  <datalist id="backups">@template.parts.options(values = view.backups().stream().map(VolumesJson.Backup::id).toList())</datalist>
@elseif(view.problems().isEmpty())
  <p class="empty">The bucket has no backup of this claim.</p>
@endif
