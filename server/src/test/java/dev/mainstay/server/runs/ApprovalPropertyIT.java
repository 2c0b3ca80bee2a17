package dev.mainstay.server.runs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.server.Engine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Seeded sequences of requests, edits, approvals, crashes and changes from the command line. For a
 * longer search, set {@code -Dapprovals.events} and {@code -Dapprovals.seed}.
 */
final class ApprovalPropertyIT {
  private final Map<Long, List<SimulatedCluster.Change>> shown = new HashMap<>();
  private final Map<Long, List<SimulatedCluster.Change>> approved = new HashMap<>();
  private final Map<Long, Set<String>> authors = new HashMap<>();
  private final Set<String> outcomes = new HashSet<>();
  private final Random random = new Random();

  @ParameterizedTest
  @CsvSource({"SQLITE, 1", "POSTGRES, 2"})
  @Tag("postgres")
  void noStepRunsThatASecondPersonDidNotSee(Engine engine, long seed, @TempDir Path directory)
      throws InterruptedException {
    random.setSeed(seed + Long.getLong("approvals.seed", 0));
    try (SteppedServer server = new SteppedServer(engine, directory)) {
      for (int event = Integer.getInteger("approvals.events", 200); event > 0; event--) {
        next(server);
      }
    }
    assertThat(outcomes)
        .as("the sequence reaches every case")
        .contains("new SUCCEEDED", "new LAPSED", "resumed SUCCEEDED", "resumed LAPSED");
  }

  private <T> T any(List<T> items) {
    return items.get(random.nextInt(items.size()));
  }

  private void next(SteppedServer server) throws InterruptedException {
    List<Run> open = server.runs.unfinished("demo");
    String user = any(SteppedServer.USERS);
    switch (random.nextInt(open.isEmpty() ? 2 : 24)) {
      case 0 -> {
        Map<String, Integer> settings = new HashMap<>();
        SimulatedCluster.KEYS.forEach(key -> settings.put(key, 50 + random.nextInt(3)));
        authors.put(server.edit(user, settings).number(), Set.of(user));
      }
      case 1 ->
          authors.put(
              server.request(user, SteppedServer.CLUSTER + "/runs", 0, "kind", "apply").number(),
              Set.of(user));
      case 2, 3, 4, 5 -> changeFromOutside(server);
      case 6 -> server.setSecret("secret " + random.nextInt(2));
      case 7 -> server.send(user, SteppedServer.RUN + "/stop", any(open).number());
      default -> advance(server, random.nextBoolean() ? open.getFirst() : any(open), user);
    }
  }

  private void changeFromOutside(SteppedServer server) {
    server.cluster.live.put(any(SimulatedCluster.KEYS), String.valueOf(50 + random.nextInt(5)));
  }

  private void advance(SteppedServer server, Run run, String user) throws InterruptedException {
    if (run.state() == RunState.PLANNING) {
      server.plan(run);
      shown.put(run.number(), server.cluster.shown);
    } else if (run.state() != RunState.AWAITING_APPROVAL) {
      execute(server, run);
    } else if (authors.getOrDefault(run.number(), Set.of()).contains(user)) {
      assertThatThrownBy(() -> server.approve(user, run))
          .hasMessageContaining("you cannot approve it");
    } else {
      server.clock.advance(Duration.ofSeconds(1));
      server.approve(user, run);
      approved.put(run.number(), shown.getOrDefault(run.number(), List.of()));
    }
  }

  private void execute(SteppedServer server, Run run) throws InterruptedException {
    server.cluster.executed.clear();
    server.cluster.afterStep =
        () -> {
          if (random.nextInt(8) == 0) {
            changeFromOutside(server);
          }
        };
    Run after = server.execute(run, 1 + random.nextInt(3));
    assertThat(server.cluster.executed)
        .as("the steps of %s", after)
        .isSubsetOf(approved.getOrDefault(run.number(), List.of()));
    // A new run is the follow-up of this one.
    authors.putIfAbsent(server.newest().number(), authors.getOrDefault(run.number(), Set.of()));
    outcomes.add((run.startedAt().isPresent() ? "resumed " : "new ") + after.state());
  }
}
