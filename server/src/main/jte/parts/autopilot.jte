@import dev.mainstay.server.autopilot.AutopilotApi
@import dev.mainstay.server.pages.Frame
@import java.time.Instant
@import java.util.List
@import java.util.Optional
@param Frame frame
@param AutopilotApi.AutopilotState view
!{var report = view.report();}
!{boolean isHalted = report.state().equals("paused") || report.state().equals("stopped");}
@if(!report.state().equals("off") || !report.alerts().isEmpty())
  <section class="card">
    <div class="heading">
      <h2>Autopilot: ${report.state()}</h2>
      @if(frame.isOperator() && !isHalted)
        @template.parts.form(frame = frame, action = frame.base() + "/autopilot/pause", button = "Pause", look = "plain", layout = "inline")
      @endif
      <%-- After failed maintenance, autopilot still repairs, but maintenance must be resumed. --%>
      @if(frame.isOperator() && (isHalted || !report.alerts().isEmpty()))
        @template.parts.form(frame = frame, action = frame.base() + "/autopilot/resume", button = "Resume", look = "plain", layout = "inline")
      @endif
    </div>
    @if(!report.alerts().isEmpty())
      @template.parts.problems(frame = frame, problems = report.alerts())
    @endif
    @if(!report.history().isEmpty())
      @template.parts.table(label = "Actions of autopilot", columns = List.of("Time", "Action", "Outcome"), rows = @`
        @for(var entry : report.history().reversed().stream().limit(10).toList())
          <tr>
            <td>@template.parts.time(at = Optional.of(Instant.parse(entry.at())))</td>
            <td>@for(var change : entry.changes())<div>${change.what()}</div>@endfor</td>
            <td>${entry.outcome()} <span class="muted">${entry.detail()}</span></td>
          </tr>
        @endfor
      `)
    @endif
    @if(frame.isServerAdmin())
      @template.parts.form(frame = frame, action = frame.base() + "/autopilot/ranges", button = "Save the ranges", look = "plain", body = @`
        <label>Allowed search ranges<input name="ranges" value="${String.join(", ", view.allowedRanges())}" autocomplete="off"></label>
      `)
    @else
      <p class="muted">Search ranges that an admin of the console has allowed: ${view.allowedRanges().isEmpty() ? "none" : String.join(", ", view.allowedRanges())}.</p>
    @endif
  </section>
@endif
