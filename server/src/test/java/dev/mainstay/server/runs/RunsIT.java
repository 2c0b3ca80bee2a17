package dev.mainstay.server.runs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.server.Engine;
import dev.mainstay.server.MovableClock;
import dev.mainstay.server.audit.AuditLog;
import dev.mainstay.server.clusters.Clusters;
import dev.mainstay.server.storage.Database;
import dev.mainstay.server.storage.Vault;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The queue of a cluster, on both databases. */
final class RunsIT {
  private static final RunRequest APPLY =
      new RunRequest(
          RunKind.APPLY,
          List.of(),
          List.of(),
          List.of(),
          false,
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Map.of(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty());

  @TempDir private Path directory = Path.of("");
  private final MovableClock clock = new MovableClock();

  private Clusters clusters(Database database) {
    database.update("INSERT INTO clusters VALUES ('demo', 1, 0, 1)");
    database.update(
        "INSERT INTO revisions VALUES ('demo', 2, 'ann', '', 1, '', 'sealed', '[]'), ('demo', 3,"
            + " 'ann', '', 1, '', 'sealed', '[]')");
    return new Clusters(database, Vault.open(directory.resolve("key"), database), clock);
  }

  private static Run awaiting(Runs runs, long revision) {
    Run run = runs.create("demo", APPLY, Optional.of(revision), new Origin("ann"));
    runs.move(run, RunState.AWAITING_APPROVAL, "");
    return runs.get("demo", run.number());
  }

  private static <T> List<T> inParallel(Callable<T> task) throws InterruptedException {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      return threads.invokeAll(Collections.nCopies(12, task)).stream()
          .map(Future::resultNow)
          .toList();
    }
  }

  @ParameterizedTest
  @EnumSource(Engine.class)
  @Tag("postgres")
  void runsGetDistinctNumbersOneApprovalAndTheirTurn(Engine engine) throws InterruptedException {
    try (Database database = engine.open(directory)) {
      Runs runs = new Runs(database, clusters(database), new AuditLog(database, clock), clock);
      List<Run> all = inParallel(() -> awaiting(runs, 1));
      assertThat(all).extracting(Run::number).doesNotHaveDuplicates();
      Run first = runs.get("demo", 5);
      Run second = runs.get("demo", 2);
      assertThat(inParallel(() -> runs.approve(first, "bob"))).containsOnlyOnce(true);
      clock.advance(Duration.ofSeconds(1));
      runs.approve(second, "bob");

      assertThat(runs.claim(second)).isEmpty();
      Run lost = runs.claim(first).orElseThrow();
      Run resumed = runs.claim(first).orElseThrow();
      assertThat(runs.claim(second)).isEmpty();

      Progress progress = new Progress(database);
      progress.write(lost, Map.of(), 0, List.of(new Progress.LogLine(clock.instant(), "late")));
      progress.write(
          resumed, Map.of(), 0, List.of(new Progress.LogLine(clock.instant(), "from a host: \0")));
      assertThat(progress.log(resumed))
          .singleElement()
          .matches(line -> line.line().startsWith("from a host"));
      assertThat(runs.move(lost, RunState.FAILED, ""))
          .as("an instance that has lost the run")
          .isFalse();
      assertThat(runs.move(resumed, RunState.SUCCEEDED, "")).isTrue();
      assertThat(runs.claim(second)).isPresent();
    }
  }

  @ParameterizedTest
  @EnumSource(Engine.class)
  @Tag("postgres")
  void aRunThatChangesTheFilesMakesOtherPlansLapse(Engine engine) {
    try (Database database = engine.open(directory)) {
      Clusters clusters = clusters(database);
      Runs runs = new Runs(database, clusters, new AuditLog(database, clock), clock);
      Run winner = awaiting(runs, 2);
      Run loser = awaiting(runs, 3);
      runs.approve(winner, "bob");
      Run claimed = runs.claim(winner).orElseThrow();
      assertThat(clusters.get("demo").revision()).isEqualTo(1);

      runs.start(claimed);
      assertThat(clusters.get("demo").revision()).isEqualTo(2);
      assertThat(runs.get("demo", loser.number()).state()).isEqualTo(RunState.LAPSED);
      assertThat(runs.approve(loser, "bob")).isFalse();
    }
  }
}
