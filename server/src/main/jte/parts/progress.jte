@import dev.mainstay.server.pages.Frame
@import dev.mainstay.server.pages.RunPages
@import dev.mainstay.server.pages.Show
@import dev.mainstay.server.pages.Timeline
@import dev.mainstay.server.runs.Progress
@import dev.mainstay.server.runs.Run
@import dev.mainstay.server.runs.RunKind
@import dev.mainstay.server.runs.RunState
@import dev.mainstay.server.storage.Words
@import java.util.List
@param Frame frame
@param RunPages.ProgressView view
!{Run run = view.details().run();}
!{RunState state = run.state() == RunState.RUNNING && run.startedAt().isEmpty() ? RunState.QUEUED : run.state();}
!{List<Progress.LogLine> log = view.details().log();}
<section class="card" id="progress" data-state="${Words.of(state)}">
  <p class="status">
    @template.parts.badge(state = state)
    @if(run.isStopping() && !state.isFinal())
      The run stops when its current steps have finished.
    @elseif(!run.message().isEmpty())
      @template.parts.text(frame = frame.about(run.request().kind()), text = run.message())
    @elseif(state == RunState.PLANNING)
      Inspecting the hosts.
    @elseif(state == RunState.AWAITING_APPROVAL)
      Review the plan below. Nothing has been changed.
    @elseif(state == RunState.QUEUED)
      Taking the cluster lock, and checking that the plan is unchanged.
    @endif
  </p>
  @if(view.timeline().total() > 0)
    <div class="heading"><h2>Timeline</h2><span class="muted small">${view.timeline().finished()} of ${Show.count(view.timeline().total(), "step")}, ${Show.duration(view.timeline().span())}</span></div>
    <ul class="timeline">
      @for(Timeline.Lane lane : view.timeline().lanes())
        <li>
          <strong>${lane.node()}</strong>
          <svg aria-hidden="true">@for(Timeline.Bar bar : lane.bars())<rect class="${Show.tone(bar.step().state())}" x="${bar.x()}" width="${bar.width()}" height="100%" rx="3"><title>${bar.step().what()} (${Show.duration(bar.elapsed())})</title></rect>@endfor</svg>
          <span class="muted small">${lane.finished()}/${lane.total()}</span>
          <span class="current small">${lane.state()}: @template.parts.text(frame = frame, text = lane.current().what() + (lane.current().detail().isEmpty() ? "" : " (" + lane.current().detail() + ")"))</span>
        </li>
      @endfor
    </ul>
  @endif
  @if(!log.isEmpty())
    !{int shown = state.isFinal() ? log.size() : Math.min(12, log.size());}
    <%-- The log of a rebuild ends with the DNS records that the user must set. --%>
    <details open="${state != RunState.SUCCEEDED || run.request().kind() == RunKind.REBUILD}">
      <summary>${shown < log.size() ? "Log, last " + shown + " lines" : "Log"}</summary>
      <pre class="log">@for(Progress.LogLine line : log.subList(log.size() - shown, log.size()))<span><time datetime="${line.at().toString()}" data-style="clock">${Show.time(line.at())}</time> ${line.line()}</span>@endfor</pre>
    </details>
  @endif
</section>
