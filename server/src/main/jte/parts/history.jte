@import dev.mainstay.server.pages.Frame
@import dev.mainstay.server.pages.Show
@import dev.mainstay.server.runs.Run
@import java.time.Duration
@import java.util.List
@import java.util.Optional
@param Frame frame
@param List<Run> runs
@param String none
@if(runs.isEmpty())
  <p class="empty">${none}</p>
@else
  @template.parts.table(label = "Runs", columns = List.of("Run", "State", "Requested", "Approved by", "Duration"), rows = @`
    @for(Run run : runs)
      <tr>
        <td><a href="${run.path()}">#${run.number()} ${run.request().kind().title()}</a> <span class="muted">${run.request().options()}@if(run.revision() != run.baseRevision()) revision ${run.revision()}@endif</span></td>
        <td>@template.parts.badge(state = run.state())</td>
        <td>@template.parts.time(at = Optional.of(run.requestedAt())) <span class="muted">by ${run.requestedBy()}</span></td>
        <td>${run.reviewer().orElse("–")}</td>
        <td>${run.startedAt().flatMap(start -> run.finishedAt().map(end -> Show.duration(Duration.between(start, end)))).orElse("–")}</td>
      </tr>
    @endfor
  `)
  @if(runs.size() >= 50)<p><a href="${frame.path()}?before=${runs.getLast().number()}">Older runs</a></p>@endif
@endif
