package dev.mainstay.server.schedules;

import static dev.mainstay.server.http.Field.Type.TEXT;

import dev.mainstay.server.accounts.Accounts;
import dev.mainstay.server.audit.AuditLog;
import dev.mainstay.server.http.Access;
import dev.mainstay.server.http.Call;
import dev.mainstay.server.http.Input;
import dev.mainstay.server.http.Rejected;
import dev.mainstay.server.http.Role;
import dev.mainstay.server.http.Routes;
import dev.mainstay.server.runs.Origin;
import dev.mainstay.server.runs.PlanRun;
import dev.mainstay.server.runs.Run;
import dev.mainstay.server.runs.RunKind;
import dev.mainstay.server.runs.RunRequest;
import dev.mainstay.server.runs.RunsApi;
import dev.mainstay.server.storage.Database;
import dev.mainstay.server.storage.Documents;
import dev.mainstay.server.storage.RandomText;
import dev.mainstay.server.storage.Row;
import dev.mainstay.server.storage.Words;
import dev.mainstay.server.work.Job;
import dev.mainstay.server.work.Jobs;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The schedules of clusters. Each due time fires once, whichever instance notices it. Times that
 * pass while no instance is running fire once together, except that a late drill is skipped.
 */
public record Schedules(
    Database database, RunsApi runs, Accounts accounts, Jobs jobs, AuditLog audit, Clock clock) {
  private static final String PATH = "/clusters/{cluster}/schedules";
  private static final Duration LATEST_DRILL = Duration.ofMinutes(10);

  /** What a schedule starts. */
  public enum ScheduledTask {
    STATUS,
    DRIFT,
    BACKUP,
    DRILL
  }

  /** {@code request} is present for the tasks that are runs. */
  public record Schedule(
      String id,
      String cluster,
      ScheduledTask task,
      String cron,
      String timeZone,
      Optional<RunRequest> request,
      String createdBy,
      Instant nextAt) {}

  /** The schedules of a cluster, the next one first. */
  public record ScheduleList(List<Schedule> schedules) {}

  public void addTo(Routes routes) {
    routes
        .api("GET", PATH, Access.VIEWER, "List the schedules.")
        .returns(ScheduleList.class, call -> new ScheduleList(list(call.cluster())));
    routes
        .api("POST", PATH, Access.ADMIN, "Add a schedule. Its runs need no further approval.")
        .required(
            "task", TEXT, "One of: " + String.join(", ", Words.all(ScheduledTask.class)) + ".")
        .required("cron", TEXT, "Minute, hour, day, month and weekday.")
        .required("timeZone", TEXT, "A name such as Europe/Berlin.")
        .fields(RunRequest.DRILL)
        .optional("confirm", TEXT, "For a drill: the name of the cluster.")
        .returns(Schedule.class, this::add, PATH);
    routes
        .api("DELETE", PATH + "/{id}", Access.ADMIN, "Delete a schedule.")
        .changes(this::delete, PATH);
  }

  public List<Schedule> list(String cluster) {
    return database.list(
        "SELECT * FROM schedules WHERE cluster = ? ORDER BY next_at, id",
        Schedules::schedule,
        cluster);
  }

  private static Schedule schedule(Row row) {
    return new Schedule(
        row.text("id"),
        row.text("cluster"),
        row.word("task", ScheduledTask.class),
        row.text("cron"),
        row.text("time_zone"),
        row.optionalText("request").map(text -> Documents.read(text, RunRequest.class)),
        row.text("created_by"),
        row.time("next_at"));
  }

  private Schedule add(Call call) {
    Input input = call.input();
    ScheduledTask task = input.choice("task", ScheduledTask.class);
    Cron cron = new Cron(input.text("cron"), input.text("timeZone"));
    Optional<RunRequest> request =
        switch (task) {
          case STATUS, DRIFT -> Optional.empty();
          case BACKUP -> Optional.of(RunRequest.of(RunKind.BACKUP, input));
          case DRILL -> Optional.of(RunRequest.of(RunKind.DRILL, input));
        };
    Schedule schedule =
        new Schedule(
            RandomText.id(),
            call.cluster(),
            task,
            cron.expression(),
            cron.timeZone(),
            request,
            call.caller().name(),
            cron.after(clock.instant()));
    if (task == ScheduledTask.DRILL) {
      call.requireConfirmation("A scheduled drill injects its fault without a further approval.");
    }
    database.update(
        "INSERT INTO schedules VALUES (?, ?, ?, ?, ?, ?, ?, ?)",
        schedule.id(),
        schedule.cluster(),
        task,
        schedule.cron(),
        schedule.timeZone(),
        request.map(Documents::write).orElse(""),
        schedule.createdBy(),
        schedule.nextAt());
    audit.record(
        call,
        "schedule.add",
        "%s: %s at %s in %s"
            .formatted(schedule.id(), Words.of(task), schedule.cron(), schedule.timeZone()));
    return schedule;
  }

  private void delete(Call call) {
    if (!database.update(
        "DELETE FROM schedules WHERE cluster = ? AND id = ?",
        call.cluster(),
        call.parameter("id"))) {
      throw Rejected.notFound("the schedule " + call.parameter("id"));
    }
    audit.record(call, "schedule.delete", call.parameter("id"));
  }

  /**
   * Deletes the drills that a deleted user has scheduled. Backups and checks need no approval, so
   * they continue.
   */
  public void deleteDrillsOf(String user) {
    database
        .list(
            "DELETE FROM schedules WHERE created_by = ? AND task = ? RETURNING *",
            Schedules::schedule,
            user,
            ScheduledTask.DRILL)
        .forEach(drill ->
            audit.record(
                AuditLog.SERVER,
                "",
                drill.cluster(),
                "schedule.delete",
                drill.id() + ": the user " + user + " was deleted"));
  }

  /** Starts the tasks that are due. */
  public void fireDue() {
    Instant now = clock.instant();
    for (Schedule due :
        database.list("SELECT * FROM schedules WHERE next_at <= ?", Schedules::schedule, now)) {
      Instant next = new Cron(due.cron(), due.timeZone()).after(now);
      if (database.update(
          "UPDATE schedules SET next_at = ? WHERE id = ? AND next_at = ?",
          next,
          due.id(),
          due.nextAt())) {
        fire(due, now);
      }
    }
  }

  private void fire(Schedule schedule, Instant now) {
    String author = PlanRun.SCHEDULE + schedule.createdBy();
    if (schedule.request().isEmpty()) {
      jobs.submit(
          schedule.task() == ScheduledTask.STATUS ? Job.CHECK : Job.INSPECT, schedule.cluster());
    } else if (schedule.task() == ScheduledTask.DRILL
        && schedule.nextAt().plus(LATEST_DRILL).isBefore(now)) {
      skip(schedule, "the console was not running at " + schedule.nextAt());
    } else if (schedule.task() == ScheduledTask.DRILL
        && !accounts.has(schedule.createdBy(), Role.ADMIN, schedule.cluster())) {
      skip(schedule, schedule.createdBy() + " is no longer an admin of the cluster");
    } else {
      try {
        Run run =
            runs.submit(
                schedule.cluster(), schedule.request().get(), Optional.empty(), new Origin(author));
        audit.record(
            author,
            "",
            schedule.cluster(),
            "run.request",
            run.number() + ": " + Words.of(schedule.task()));
      } catch (Rejected queueIsFull) {
        skip(schedule, String.valueOf(queueIsFull.getMessage()));
      }
    }
  }

  private void skip(Schedule schedule, String why) {
    String author = PlanRun.SCHEDULE + schedule.createdBy();
    audit.record(author, "", schedule.cluster(), "schedule.skip", schedule.id() + ": " + why);
  }
}
