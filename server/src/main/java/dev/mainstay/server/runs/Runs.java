package dev.mainstay.server.runs;

import dev.mainstay.operations.autopilot.Task;
import dev.mainstay.server.audit.AuditLog;
import dev.mainstay.server.clusters.Clusters;
import dev.mainstay.server.http.Rejected;
import dev.mainstay.server.storage.Database;
import dev.mainstay.server.storage.Documents;
import dev.mainstay.server.storage.Row;
import dev.mainstay.server.storage.Words;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The stored runs. Each change of state names the state that it expects, so of two concurrent
 * changes only one succeeds. Those methods return whether they did.
 */
public record Runs(Database database, Clusters clusters, AuditLog audit, Clock clock) {
  private static final String SELECT =
      "SELECT cluster, number, state, request, revision, base_revision, requested_by, requested_at,"
          + " authors, reason, approved_by, approved_at, started_at, finished_at, attempt,"
          + " is_stopping, message FROM runs WHERE ";
  private static final String ONE = " WHERE cluster = ? AND number = ?";
  private static final int MAX_UNFINISHED = 20;

  /**
   * Stores a run in the state {@code PLANNING}. Without {@code revision}, it uses the current one.
   */
  Run create(String cluster, RunRequest request, Optional<Long> revision, Origin origin) {
    return clusters.locked(
        cluster,
        stored -> {
          if (database.number(
                  "SELECT COUNT(*) AS n FROM runs WHERE cluster = ? AND state IN ('planning',"
                      + " 'queued')",
                  cluster)
              >= MAX_UNFINISHED) {
            throw Rejected.conflict(
                MAX_UNFINISHED + " runs of this cluster are being planned or are queued",
                "Cancel some of them, or wait.");
          }
          return insert(
              stored,
              request,
              revision,
              revision
                  .filter(number -> number != stored.revision())
                  .map(number -> clusters.revision(cluster, number))
                  .map(proposed -> origin.including(proposed.authors(), proposed.message()))
                  .orElse(origin));
        });
  }

  Run insert(Clusters.Cluster stored, RunRequest request, Optional<Long> revision, Origin origin) {
    String cluster = stored.name();
    long number =
        database.number("SELECT MAX(number) AS n FROM runs WHERE cluster = ?", cluster) + 1;
    database.update(
        "INSERT INTO runs (cluster, number, state, revision, base_revision, requested_by,"
            + " requested_at, request, authors, reason) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)",
        cluster,
        number,
        RunState.PLANNING,
        revision.orElse(stored.revision()),
        stored.revision(),
        origin.requester(),
        clock.instant(),
        Documents.write(request),
        Documents.write(origin.authors()),
        origin.reason());
    return get(cluster, number);
  }

  /** As {@link #move}, and in the same transaction creates the run that does the {@code rest}. */
  boolean end(Run run, RunState to, String message, Optional<RunRequest> rest) {
    return clusters.locked(
        run.cluster(),
        stored -> {
          boolean isMoved = move(run, to, message);
          rest.filter(_ -> isMoved)
              .ifPresent(request ->
                  insert(
                      stored,
                      request,
                      Optional.empty(),
                      new Origin(run.requestedBy(), run.authors(), run.reason())));
          return isMoved;
        });
  }

  /** Throws {@link Rejected} if it does not exist. */
  public Run get(String cluster, long number) {
    return find(cluster + "/" + number).orElseThrow(() -> Rejected.notFound("run " + number));
  }

  Optional<Run> find(String id) {
    String[] parts = id.split("/", 2);
    return database.first(
        SELECT + "cluster = ? AND number = ?", Runs::run, parts[0], Long.parseLong(parts[1]));
  }

  /** Up to 50 runs with a number below {@code before}, newest first. */
  public List<Run> list(String cluster, Optional<RunKind> kind, long before) {
    return database.list(
        SELECT + "cluster = ? AND number < ? AND request LIKE ? ORDER BY number DESC LIMIT 50",
        Runs::run,
        cluster,
        before,
        kind.map(its -> "{\"kind\":\"" + Words.of(its) + "\"%").orElse("%"));
  }

  /** The runs of a cluster that have started, by number. */
  public List<Run> started(String cluster) {
    return database.list(
        SELECT + "cluster = ? AND started_at > 0 ORDER BY number", Runs::run, cluster);
  }

  /** The runs of all clusters that are not finished. */
  public List<Run> unfinished() {
    return database.list(
        SELECT + "state IN ('planning', 'awaiting-approval', 'queued', 'running') ORDER BY number",
        Runs::run);
  }

  /**
   * The same for one cluster: the running one, then the queued ones, then the others from newest to
   * oldest.
   */
  public List<Run> unfinished(String cluster) {
    return database.list(
        SELECT
            + "cluster = ? AND state IN ('planning', 'awaiting-approval', 'queued', 'running')"
            + " ORDER BY CASE state WHEN 'running' THEN 0 WHEN 'queued' THEN 1 ELSE 2 END, number"
            + " DESC",
        Runs::run,
        cluster);
  }

  /** Whether a run has been changing the cluster at any time since {@code start}. */
  public boolean wasRunningSince(String cluster, Instant start) {
    return database.exists(
        "runs WHERE cluster = ? AND started_at > 0 AND (finished_at = 0 OR finished_at >= ?)",
        cluster,
        start);
  }

  /** The newest run that has started, and has finished after {@code time}. */
  public Optional<Run> finishedAfter(String cluster, Instant time) {
    return database.first(
        SELECT + "cluster = ? AND started_at > 0 AND finished_at > ? ORDER BY number DESC LIMIT 1",
        Runs::run,
        cluster,
        time);
  }

  /** When the last successful apply or rebuild was requested; the epoch if there was none. */
  Instant lastApplied(String cluster) {
    return Stream.of(RunKind.values())
        .filter(RunKind::appliesFiles)
        .flatMap(kind -> list(cluster, Optional.of(kind), Long.MAX_VALUE).stream())
        .filter(run -> run.state() == RunState.SUCCEEDED)
        .map(Run::requestedAt)
        .max(Instant::compareTo)
        .orElse(Instant.EPOCH);
  }

  /**
   * Deletes the runs that finished before {@code time}. The newest run stays, so that no number is
   * used twice.
   */
  void deleteBefore(String cluster, Instant time) {
    database.update(
        "DELETE FROM runs WHERE cluster = ? AND finished_at > 0 AND finished_at < ? AND number <"
            + " (SELECT MAX(number) FROM runs WHERE cluster = ?)",
        cluster,
        time,
        cluster);
  }

  private static Run run(Row row) {
    return new Run(
        row.text("cluster"),
        row.number("number"),
        row.word("state", RunState.class),
        row.document("request", RunRequest.class),
        row.number("revision"),
        row.number("base_revision"),
        row.text("requested_by"),
        row.time("requested_at"),
        Stream.concat(
                Stream.of(row.text("requested_by")),
                Stream.of(row.document("authors", String[].class)))
            .distinct()
            .toList(),
        row.text("reason"),
        row.optionalText("approved_by"),
        row.optionalTime("approved_at"),
        row.optionalTime("started_at"),
        row.optionalTime("finished_at"),
        row.number("attempt"),
        row.flag("is_stopping"),
        row.text("message"));
  }

  public Optional<Review> review(Run run) {
    return document(run, "review", Review.class);
  }

  ReviewedSteps reviewedSteps(Run run) {
    return document(run, "reviewed_steps", ReviewedSteps.class).orElse(ReviewedSteps.NONE);
  }

  Optional<Task> task(Run run) {
    return document(run, "task", Task.class);
  }

  void setTask(Run run, Task task) {
    database.update(
        "UPDATE runs SET task = ?" + ONE, Documents.write(task), run.cluster(), run.number());
  }

  public Optional<DrillResult> drillResult(Run run) {
    return document(run, "report", DrillResult.class);
  }

  private <T> Optional<T> document(Run run, String column, Class<T> type) {
    return database.document(
        "SELECT " + column + " FROM runs" + ONE + " AND " + column + " <> ''",
        type,
        run.cluster(),
        run.number());
  }

  void setReview(Run run, Review review, ReviewedSteps steps) {
    database.update(
        "UPDATE runs SET review = ?, reviewed_steps = ?" + ONE + " AND state = 'planning'",
        Documents.write(review),
        Documents.write(steps),
        run.cluster(),
        run.number());
  }

  void setDrillResult(Run run, DrillResult result) {
    database.update(
        "UPDATE runs SET report = ?" + ONE, Documents.write(result), run.cluster(), run.number());
  }

  /** Changes the state, unless the state or the attempt is no longer that of {@code run}. */
  boolean move(Run run, RunState to, String message) {
    return database.inTransaction(() -> {
      boolean isMoved =
          database.update(
              "UPDATE runs SET state = ?, message = ?, finished_at = ?"
                  + ONE
                  + " AND state = ? AND attempt = ?",
              to,
              message,
              to.isFinal() ? clock.instant() : Instant.EPOCH,
              run.cluster(),
              run.number(),
              run.state(),
              run.attempt());
      if (isMoved && to.isFinal()) {
        audit.record(
            AuditLog.SERVER, "", run.cluster(), "run.finish", run.number() + ": " + Words.of(to));
      }
      return isMoved;
    });
  }

  boolean approve(Run run, String approver) {
    return clusters.locked(
        run.cluster(),
        _ ->
            database.update(
                "UPDATE runs SET state = 'queued', message = '', approved_by = ?, approved_at = ?"
                    + ONE
                    + " AND state = ?",
                approver,
                clock.instant(),
                run.cluster(),
                run.number(),
                run.state()));
  }

  boolean requestStop(Run run) {
    return database.update(
        "UPDATE runs SET is_stopping = 1" + ONE + " AND state = 'running'",
        run.cluster(),
        run.number());
  }

  /** The run of the cluster whose turn it is: one that has started, or else the first approved. */
  public Optional<Run> next(String cluster) {
    return database.first(
        SELECT
            + "cluster = ? AND state IN ('queued', 'running') ORDER BY state DESC, started_at DESC,"
            + " approved_at, number LIMIT 1",
        Runs::run,
        cluster);
  }

  /** Takes the run if it is its turn, also from an instance that has died. */
  Optional<Run> claim(Run run) {
    return clusters.locked(
        run.cluster(),
        _ -> {
          boolean isClaimed =
              next(run.cluster()).filter(next -> next.number() == run.number()).isPresent()
                  && database.update(
                      "UPDATE runs SET state = 'running', attempt = attempt + 1"
                          + ONE
                          + " AND state IN ('queued', 'running')",
                      run.cluster(),
                      run.number());
          return isClaimed ? find(run.id()) : Optional.empty();
        });
  }

  /**
   * Records that the run holds the cluster lock and starts its steps, and makes its revision the
   * current one.
   */
  void start(Run run) {
    clusters.locked(
        run.cluster(),
        _ -> {
          database.update(
              "UPDATE runs SET started_at = ?" + ONE + " AND started_at = 0",
              clock.instant(),
              run.cluster(),
              run.number());
          database.update("UPDATE runs SET message = ''" + ONE, run.cluster(), run.number());
          if (run.revision() != run.baseRevision()) {
            clusters.setRevision(run.cluster(), run.revision());
            unfinished(run.cluster()).stream()
                .filter(
                    other -> other.number() != run.number() && !other.request().kind().isBackup())
                .forEach(other ->
                    move(
                        other,
                        RunState.LAPSED,
                        "Run "
                            + run.number()
                            + " has changed the cluster file since this run was requested."));
          }
          return true;
        });
  }
}
