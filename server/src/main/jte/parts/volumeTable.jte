@import dev.mainstay.operations.json.VolumesJson
@import dev.mainstay.server.health.VolumeCheck
@import dev.mainstay.server.pages.Frame
@import dev.mainstay.server.pages.Show
@import dev.mainstay.server.pages.VolumeState
@import java.time.Instant
@import java.util.List
@param Frame frame
@param VolumeState view
!{VolumeCheck check = view.check();}
@if(check.error().isPresent())
  <p class="notice bad">The last check could not list the volumes@if(check.listedAt().isPresent()), so this page may be out of date@endif. @template.parts.text(frame = frame, text = check.error().get())</p>
@endif
@if(!view.volumes().isEmpty())
  @template.parts.table(label = "Volumes", columns = List.of("Claim", "Node", "Size", "On node loss", "Last backup", "Unused copies"), rows = @`
    @for(VolumesJson.Volume volume : view.volumes())
      <tr>
        <td>
          <a href="${frame.pageOfClaim(volume.claim())}">${volume.claim()}</a>
          @if(view.isChanging(volume.claim()))<span class="badge busy">In progress</span>@elseif(!volume.transfer().isEmpty())<span class="badge warn">Unfinished ${volume.transfer()}</span>@endif
        </td>
        @if(volume.node().isEmpty())
          <td colspan="4" class="muted">This claim has no volume.</td>
        @else
          <td>${volume.node()}</td>
          <td>@if(volume.bytes().isPresent())${Show.bytes(volume.bytes().get())} used, @endif${volume.capacity().isEmpty() ? "–" : volume.capacity() + " requested"}</td>
          <td>${volume.policy()}</td>
          <td>
            @if(volume.lastBackup().isPresent())@template.parts.time(at = volume.lastBackup().map(backup -> Instant.parse(backup.time())))@endif
            <span class="badge ${Show.tone(volume.backups())}">${volume.backups().equals("none") ? "no backup" : volume.backups().equals("off") ? "backups are off" : volume.backups()}</span>
          </td>
        @endif
        <td>${volume.copies().isEmpty() ? "–" : String.valueOf(volume.copies().size())}</td>
      </tr>
    @endfor
  `)
@elseif(check.error().isEmpty())
  <p class="empty">${view.claim().isPresent() ? "The add-on local-storage has no volume for this claim." : "The add-on local-storage has no volumes."}</p>
@endif
