package dev.mainstay.features.autopilot.scaling;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.controller.api.Node;
import dev.mainstay.controller.api.Pod;
import dev.mainstay.features.servers.providers.Server;
import dev.mainstay.model.autopilot.Change;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the rule against changing load, sold-out offers, failed orders and kills. The scheduler of
 * this simulation adds up cores itself, and chooses any node that has room.
 */
final class LoadSimulationTest {
  private static final int MAX = 8;
  private static final int MONTHLY = 55;

  private final FakeCluster cluster =
      new FakeCluster(", maxMonthly: " + MONTHLY, "app: {count: {min: 1, max: %d}}".formatted(MAX));
  private final IdentityHashMap<Pod, Integer> cores = new IdentityHashMap<>();
  private int names;

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 5, 10, 11, 12})
  void noLimitIsExceededAndAConstantLoadCausesNoChurn(long seed) throws Exception {
    Random random = new Random(seed);
    cluster.isBilledHourly = seed % 2 == 0;
    cluster.join("app1", "small", "a");
    int changes = 0;
    for (int phase = 0; phase < 4; phase++) {
      cluster.pods.removeIf(_ -> random.nextInt(3) > 0);
      IntStream.range(0, random.nextInt(25)).forEach(_ -> add("", 100 * (1 + random.nextInt(15))));
      cluster.soldOut.clear();
      cluster.soldOut.add(List.of("small", "a", "none").get(random.nextInt(3)));
      changes += run(random, Duration.ofMinutes(30), 0.3);
      changes += run(random, Duration.ofHours(5), 0);
      assertThat(run(random, Duration.ofHours(2), 0)).as("changes under a constant load").isZero();
      if (!cluster.unschedulable().isEmpty()) {
        assertThat(cluster.needs().alerts().toString()).containsAnyOf("maximum", "maxMonthly");
      }
    }
    assertThat(changes).isPositive();
    cluster.pods.clear();
    run(random, Duration.ofHours(2), 0);
    assertThat(cluster.servers).hasSize(1);
  }

  private void add(String node, int millis) {
    Pod pod = cluster.pod("w" + millis, "p" + names++, node, FakeCluster.cpu(millis + "m"));
    cores.put(pod, millis);
    cluster.pods.add(pod);
  }

  /** Returns how many servers were ordered or deleted. */
  private int run(Random random, Duration time, double faults) throws InterruptedException {
    int changes = 0;
    for (Instant end = cluster.now.plus(time);
        cluster.now.isBefore(end);
        cluster.pass(Duration.ofMinutes(2))) {
      schedule(random);
      Scaler.Needs needs = cluster.needs();
      if (!needs.growth().isEmpty()) {
        changes += grow(needs.growth(), random.nextDouble() < faults, random.nextBoolean());
      } else if (!needs.removal().isEmpty()) {
        changes += shrink(needs.removal(), random);
      }
      assertThat(cluster.servers).hasSizeBetween(1, MAX).map(Server::name).doesNotHaveDuplicates();
      assertThat(cluster.prices().of(cluster.inventory()).orElseThrow().intValue())
          .isLessThanOrEqualTo(MONTHLY);
    }
    return changes;
  }

  private int grow(List<Change> growth, boolean isFaulty, boolean isKill) {
    for (Change change : growth) {
      Optional<Server> begun =
          cluster.servers.stream()
              .filter(server -> server.name().equals(change.node()))
              .findFirst();
      assertThat(begun.isPresent()).isEqualTo(change.to().isEmpty());
      String[] offer =
          begun
              .map(server -> new String[] {server.type(), server.location()})
              .orElseGet(() -> change.to().split(", | in ", -1));
      begun.ifPresent(cluster.servers::remove);
      if (isFaulty) {
        cluster.order(change.node(), offer[0], offer[1], "mainstay-joining");
      } else {
        cluster.join(change.node(), offer[0], offer[1]);
      }
    }
    if (!isFaulty || !isKill) {
      cluster.record(growth, Optional.of("the join has failed").filter(_ -> isFaulty));
    }
    return growth.size();
  }

  /** A drain whose pods find no place fails, and they return. */
  private int shrink(List<Change> removal, Random random) throws InterruptedException {
    String node = removal.getFirst().node();
    List<Pod> before = List.copyOf(cluster.pods);
    List<Pod> evicted = before.stream().filter(pod -> pod.node().startsWith(node + ".")).toList();
    cluster.pods.removeAll(evicted);
    boolean isDrained =
        evicted.stream()
            .allMatch(pod -> place(Objects.requireNonNull(cores.get(pod)), node, random));
    List<Pod> after = List.copyOf(cluster.pods);
    cluster.pods.clear();
    cluster.pods.addAll(before);
    if (isDrained) {
      cluster.remove(node);
      cluster.pods.clear();
      cluster.pods.addAll(after);
    }
    cluster.record(removal, Optional.of("the pods have no node").filter(_ -> !isDrained));
    return isDrained ? 1 : 0;
  }

  private void schedule(Random random) {
    for (Pod pod : List.copyOf(cluster.pods)) {
      if (pod.node().isEmpty() && place(Objects.requireNonNull(cores.get(pod)), "", random)) {
        cluster.pods.remove(pod);
      }
    }
  }

  private boolean place(int millis, String except, Random random) {
    List<String> free = new ArrayList<>();
    for (Node node : cluster.nodes) {
      int used =
          cluster.pods.stream()
              .filter(pod -> pod.node().equals(node.name()))
              .mapToInt(cores::get)
              .sum();
      if (used + millis <= 1000 * Integer.parseInt(node.status().allocatable().get("cpu"))) {
        free.add(node.name().replaceFirst("[.].*", ""));
      }
    }
    free.remove(except);
    if (!free.isEmpty()) {
      add(free.get(random.nextInt(free.size())), millis);
    }
    return !free.isEmpty();
  }
}
