package dev.mainstay.server.runs;

import static dev.mainstay.server.http.Field.Type.NUMBER;

import dev.mainstay.server.audit.AuditLog;
import dev.mainstay.server.clusters.Clusters;
import dev.mainstay.server.http.Access;
import dev.mainstay.server.http.Call;
import dev.mainstay.server.http.Routes;
import dev.mainstay.server.storage.Database;
import dev.mainstay.server.storage.Documents;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** How long the server keeps history and backups, and how long plans and approvals are valid. */
public record Retention(
    Database database, Clusters clusters, Runs runs, AuditLog audit, Clock clock) {
  private static final long LARGEST = 36_500;

  /** {@link #addTo} describes the components. It is a stored format. */
  public record Periods(
      long historyDays, long backupDays, long minBackups, long planHours, long approvalHours) {
    static final Periods DEFAULT = new Periods(365, 30, 30, 168, 12);
  }

  public void addTo(Routes routes) {
    routes
        .api("GET", "/retention", Access.SERVER_ADMIN, "Show the retention periods.")
        .returns(Periods.class, _ -> periods());
    routes
        .api(
            "PUT",
            "/retention",
            Access.SERVER_ADMIN,
            "Change retention periods, and delete the older history.")
        .optional(
            "historyDays",
            NUMBER,
            "How long finished runs, their logs, the timeline and unused revisions are kept.")
        .optional(
            "backupDays", NUMBER, "How long the etcd backups that the console takes are kept.")
        .optional(
            "minBackups",
            NUMBER,
            "How many backups of each cluster are kept regardless of their age.")
        .optional("planHours", NUMBER, "How long after its request a run can be approved.")
        .optional("approvalHours", NUMBER, "How long after its approval a run can start.")
        .changes(this::configure, "/admin");
  }

  public Periods periods() {
    return database
        .setting("retention")
        .map(text -> Documents.read(text, Periods.class))
        .orElse(Periods.DEFAULT);
  }

  private void configure(Call call) {
    Periods old = periods();
    String periods =
        Documents.write(
            new Periods(
                call.input().number("historyDays", old.historyDays(), LARGEST),
                call.input().number("backupDays", old.backupDays(), LARGEST),
                call.input().number("minBackups", old.minBackups(), LARGEST),
                call.input().number("planHours", old.planHours(), LARGEST),
                call.input().number("approvalHours", old.approvalHours(), LARGEST)));
    database.setSetting("retention", periods);
    audit.record(call, "retention.set", periods);
    sweep();
  }

  /** Why it is too late to approve or to start {@code run}; empty if it is not. */
  Optional<String> expiry(Run run) {
    Periods periods = periods();
    if (run.state() == RunState.AWAITING_APPROVAL) {
      return Optional.of(run.requestedAt())
          .filter(at -> isOlder(at, periods.planHours()))
          .map(_ -> "The plan expired before it was approved.");
    }
    return run.approvedAt()
        .filter(at ->
            run.reviewer().isPresent()
                && run.startedAt().isEmpty()
                && isOlder(at, periods.approvalHours()))
        .map(_ -> "The approval expired before the run could start. Nothing was changed.");
  }

  private boolean isOlder(Instant time, long hours) {
    return time.plus(Duration.ofHours(hours)).isBefore(clock.instant());
  }

  /** A run that an instance has claimed is left to that instance. */
  void lapseIfExpired(Run run) {
    if (run.state() != RunState.RUNNING) {
      expiry(run).ifPresent(why -> runs.move(run, RunState.LAPSED, why));
    }
  }

  /** Ends the runs that have expired, and deletes old history. */
  public void sweep() {
    runs.unfinished().forEach(this::lapseIfExpired);
    Instant oldest = clock.instant().minus(Duration.ofDays(periods().historyDays()));
    for (String cluster : clusters.names()) {
      runs.deleteBefore(cluster, oldest);
      database.update("DELETE FROM events WHERE cluster = ? AND happened_at < ?", cluster, oldest);
      clusters.deleteRevisionsBefore(cluster, oldest);
    }
  }
}
