@import dev.mainstay.operations.json.VolumesJson
@import dev.mainstay.server.health.VolumeCheck
@import dev.mainstay.server.pages.Frame
@import dev.mainstay.server.pages.Show
@import java.time.Instant
@import java.util.List
@param Frame frame
@param VolumeCheck check
@param List<VolumesJson.Volume> volumes
@param String none
@if(check.error().isPresent())
  <p class="notice bad">The last check could not list the volumes@if(check.listedAt().isPresent()), so this page may be out of date@endif. @template.parts.text(frame = frame, text = check.error().get())</p>
@endif
@if(!volumes.isEmpty())
  @template.parts.table(label = "Volumes", columns = List.of("Claim", "Node", "Size", "On node loss", "Last backup", "Unused copies"), rows = @`
    @for(VolumesJson.Volume volume : volumes)
      <tr>
        <td><a href="${frame.base()}/volumes/claim?claim=${Show.query(volume.claim())}">${volume.claim()}</a>@if(!volume.transfer().isEmpty()) <span class="badge warn">Unfinished ${volume.transfer()}</span>@endif</td>
        <td>${volume.node().isEmpty() ? "–" : volume.node()}</td>
        <td>@if(volume.bytes().isPresent())${Show.bytes(volume.bytes().get())} used, @endif${volume.capacity().isEmpty() ? "–" : volume.capacity() + " requested"}</td>
        <td>${volume.policy()}</td>
        <td>@template.parts.time(at = volume.lastBackup().map(backup -> Instant.parse(backup.time())), missing = "none") <span class="badge ${Show.tone(volume.backups())}">${volume.backups()}</span></td>
        <td>@for(var copy : volume.copies())<div><code>${copy}</code></div>@else–@endfor</td>
      </tr>
    @endfor
  `)
@elseif(check.error().isEmpty())
  <p class="empty">${none}</p>
@endif
