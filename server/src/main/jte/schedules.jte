@import dev.mainstay.server.pages.Frame
@import dev.mainstay.server.pages.SettingsPages
@import dev.mainstay.server.pages.Show
@import dev.mainstay.server.runs.RunRequest
@import dev.mainstay.server.schedules.Schedules
@import java.util.List
@import java.util.Optional
@param Frame frame
@param SettingsPages.SchedulesView view
@template.layout(frame = frame, title = "Schedules", body = @`
  <section class="card">
    <h2>Schedules</h2>
    <p class="muted">In addition to these, the console checks the status every four minutes and drift every hour.</p>
    @if(view.schedules().isEmpty())
      <p class="empty">This cluster has no schedules.</p>
    @else
      @template.parts.table(label = "Schedules", columns = List.of("Task", "Cron", "Time zone", "Next run, in your time", "Added by", ""), rows = @`
        @for(Schedules.Schedule schedule : view.schedules())
          <tr>
            <td>${Show.label(schedule.task())} <span class="muted">${schedule.request().map(RunRequest::options).orElse("")}</span></td>
            <td><code>${schedule.cron()}</code></td><td>${schedule.timeZone()}</td>
            <td>@template.parts.time(at = Optional.of(schedule.nextAt()), style = "absolute")</td><td>${schedule.createdBy()}</td>
            <td>@if(frame.isAdmin())@template.parts.form(frame = frame, action = frame.base() + "/schedules/" + schedule.id() + "/delete", button = "Delete", look = "link", layout = "inline")@endif</td>
          </tr>
        @endfor
      `)
    @endif
  </section>
  @if(frame.isAdmin())
    <section class="card">
      <h2>Schedule a backup or a check</h2>
      <p class="muted">The five fields of a cron expression are minute, hour, day, month and weekday.</p>
      @template.parts.form(frame = frame, action = frame.base() + "/schedules", button = "Add", look = "plain", body = @`
        <label>Task<select name="task">@template.parts.options(values = List.of("backup", "drift", "status"))</select></label>
        <label>Cron<input name="cron" value="30 2 * * *" required size="12"></label>
        <label>Time zone<input name="timeZone" value="UTC" required size="16" data-time-zone></label>
      `)
      <h2>Schedule a drill</h2>
      <p class="muted">It injects its fault without a further approval, but only while the cluster is healthy.</p>
      @template.parts.form(frame = frame, action = frame.base() + "/schedules", button = "Add", look = "plain", body = @`
        <input type="hidden" name="task" value="drill">
        @template.parts.drillFields(choices = view.choices())
        <label>Cron<input name="cron" value="0 10 * * 2" required size="12"></label>
        <label>Time zone<input name="timeZone" value="UTC" required size="16" data-time-zone></label>
        <label>Name of the cluster<input name="confirm" required size="12" autocomplete="off"></label>
      `)
    </section>
  @endif
`)
