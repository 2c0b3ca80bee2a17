@import dev.mainstay.operations.json.VolumesJson
@import dev.mainstay.server.pages.Frame
@import dev.mainstay.server.pages.Show
@import dev.mainstay.server.pages.VolumeState
@import dev.mainstay.server.runs.RunKind
@import java.time.Instant
@import java.util.List
@import java.util.Optional
@param Frame frame
@param VolumeState view
@param boolean hasButtons
!{List<String> columns = view.claim().isEmpty() ? List.of("Claim", "ID", "Origin", "Age", "Size", "Node") : hasButtons ? List.of("ID", "Origin", "Age", "Size", "Node", "") : List.of("ID", "Origin", "Age", "Size", "Node");}
@template.parts.table(label = "Unused copies", columns = columns, rows = @`
  @for(VolumesJson.Volume volume : view.volumes())
    @for(VolumesJson.Copy copy : volume.copyDetails().reversed())
      !{Optional<Instant> time = Optional.of(Instant.parse(copy.time()));}
      <tr>
        @if(view.claim().isEmpty())<td><a href="${frame.pageOfClaim(volume.claim())}">${volume.claim()}</a></td>@endif
        <td><code title="${copy.path()}">${copy.id()}</code></td>
        <td class="long">${Show.sentence(copy.origin())} on @template.parts.time(at = time, style = "exact")</td>
        <td>@template.parts.time(at = time)</td>
        <td>@if(copy.bytes().isPresent())${Show.bytes(copy.bytes().get())}@else<span class="muted">${view.isMeasured() ? "unknown" : "not measured"}</span>@endif</td>
        <td>${copy.node()}</td>
        @if(hasButtons)
          !{gg.jte.Content fields = @`<input type="hidden" name="claim" value="${volume.claim()}"><input type="hidden" name="copy" value="${copy.id()}">`;}
          <td>
            @template.parts.start(frame = frame, kind = RunKind.VOLUME_RESTORE, button = "Restore", layout = "inline", body = fields)
            @template.parts.start(frame = frame, kind = RunKind.VOLUME_DISCARD, button = "Discard", layout = "inline", body = fields)
          </td>
        @endif
      </tr>
    @endfor
  @endfor
`)
