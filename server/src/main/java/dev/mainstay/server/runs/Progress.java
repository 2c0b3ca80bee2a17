package dev.mainstay.server.runs;

import dev.mainstay.server.storage.Database;
import dev.mainstay.server.storage.Documents;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The stored steps and log lines of runs. */
public record Progress(Database database) {

  /** The state of a step. */
  public enum StepState {
    PENDING,
    RUNNING,
    CHANGED,
    UNCHANGED,
    SKIPPED,
    FAILED,
    /** Its instance stopped while the step was running. */
    INTERRUPTED
  }

  /**
   * One step. It is a stored format.
   *
   * @param node empty for a step on the whole cluster
   * @param detail its progress, or why it failed; may be empty
   */
  public record RunStep(
      String id,
      String node,
      String what,
      StepState state,
      Optional<Instant> startedAt,
      Optional<Instant> finishedAt,
      String detail) {
    RunStep with(StepState other, String otherDetail, Instant now) {
      boolean isRunning = other == StepState.RUNNING;
      return new RunStep(
          id,
          node,
          what,
          other,
          isRunning ? startedAt.or(() -> Optional.of(now)) : startedAt,
          isRunning ? Optional.empty() : Optional.of(now),
          otherDetail);
    }
  }

  /** One line of the log. */
  public record LogLine(Instant at, String line) {}

  /** The steps of all plans of the run, in order. */
  public List<RunStep> steps(Run run) {
    return database.list(
        "SELECT document FROM run_steps WHERE cluster = ? AND run = ? ORDER BY position",
        row -> row.document("document", RunStep.class),
        run.cluster(),
        run.number());
  }

  public List<LogLine> log(Run run) {
    return database.list(
        "SELECT * FROM run_log WHERE cluster = ? AND run = ? ORDER BY position",
        row -> new LogLine(row.time("logged_at"), row.text("line")),
        run.cluster(),
        run.number());
  }

  /**
   * Stores steps by their position, deletes those from {@code count} on, and appends to the log.
   */
  void write(Run run, Map<Integer, RunStep> steps, int count, List<LogLine> lines) {
    database.transaction(() -> {
      // This also locks the row. An instance that has lost the run must not write.
      if (!database.update(
          "UPDATE runs SET attempt = attempt WHERE cluster = ? AND number = ? AND attempt = ?",
          run.cluster(),
          run.number(),
          run.attempt())) {
        return;
      }
      database.update(
          "DELETE FROM run_steps WHERE cluster = ? AND run = ? AND position >= ?",
          run.cluster(),
          run.number(),
          count);
      steps.forEach((position, step) ->
          database.update(
              "INSERT INTO run_steps VALUES (?, ?, ?, ?) ON CONFLICT (cluster, run, position) DO"
                  + " UPDATE SET document = excluded.document",
              run.cluster(),
              run.number(),
              position,
              Documents.write(step)));
      long position =
          database.number(
              "SELECT MAX(position) AS n FROM run_log WHERE cluster = ? AND run = ?",
              run.cluster(),
              run.number());
      for (LogLine line : lines) {
        database.update(
            "INSERT INTO run_log VALUES (?, ?, ?, ?, ?)",
            run.cluster(),
            run.number(),
            ++position,
            line.at(),
            line.line());
      }
    });
  }
}
