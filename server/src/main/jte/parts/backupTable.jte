@import dev.mainstay.server.pages.Show
@import dev.mainstay.server.runs.Backups
@import java.util.List
@import java.util.Optional
@param List<Backups.StoredBackup> backups
@param boolean showsNames
<%-- The path below which backups are downloaded; empty for no links. --%>
@param String downloads = ""
@template.parts.table(label = "Backups", columns = showsNames ? List.of("Taken", "Stored on", "Size", "Encrypted", "Name") : List.of("Taken", "Stored on", "Size", "Encrypted"), rows = @`
  @for(Backups.StoredBackup backup : backups)
    <tr>
      <td>@template.parts.time(at = Optional.of(backup.takenAt()))</td><td>${backup.location()}@if(!downloads.isEmpty() && backup.location().equals("server")) · <a href="${downloads}/${backup.reference()}/download">Download</a>@endif</td><td>${Show.bytes(backup.bytes())}</td><td>${backup.isEncrypted() ? "yes" : "no"}</td>
      @if(showsNames)<td><code>${backup.reference()}</code></td>@endif
    </tr>
  @endfor
`)
