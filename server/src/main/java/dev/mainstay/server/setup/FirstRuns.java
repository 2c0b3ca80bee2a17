package dev.mainstay.server.setup;

import dev.mainstay.server.storage.Database;
import dev.mainstay.server.work.Jobs;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;

/**
 * Postpones the checks of a new cluster from the guide until its first run and the runs that follow
 * it have finished. Earlier checks would report empty hosts as an outage and as drift.
 */
public record FirstRuns(Database database, Clock clock) {
  /** The name of a state file without content, which is deleted together with its cluster. */
  private static final String MARK = "awaits-first-run";

  private static final Duration RETRY = Duration.ofSeconds(20);

  void expect(String cluster) {
    database.update("INSERT INTO state_files VALUES (?, ?, '')", cluster, MARK);
  }

  public Jobs.Worker postponing(Jobs.Worker check) {
    return cluster -> {
      if (database.exists("state_files WHERE cluster = ? AND name = ?", cluster, MARK)) {
        if (!haveFinished(cluster)) {
          return Optional.of(clock.instant().plus(RETRY));
        }
        database.update("DELETE FROM state_files WHERE cluster = ? AND name = ?", cluster, MARK);
      }
      return check.run(cluster);
    };
  }

  private boolean haveFinished(String cluster) {
    return database.number(
            "SELECT COALESCE(MIN(finished_at), 0) AS n FROM runs WHERE cluster = ?", cluster)
        > 0;
  }
}
