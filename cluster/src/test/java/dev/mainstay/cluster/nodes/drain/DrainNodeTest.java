package dev.mainstay.cluster.nodes.drain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.fixture.FakeError;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.FakeHosts;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.gate.AnnouncedLosses;
import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.steps.ControlPlane;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Output;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One workload with two replicas and no PodDisruptionBudget. */
@Timeout(60)
final class DrainNodeTest {
  private static final ClusterSpec SPEC = Fixture.spec(1, 3);
  private static final NodeSpec W1 = Fixture.node(SPEC, "w1");
  private static final NodeSpec W2 = Fixture.node(SPEC, "w2");
  private static final Duration LONG = Duration.ofHours(1);
  private static final String DATABASE = "a/Cluster/db";

  private final FakeHosts hosts = new FakeHosts();
  private final List<String> reports = new ArrayList<>();
  private final DrainNode drains;
  private final FutureTask<Boolean> second = new FutureTask<>(this::removeSecondNode);
  private String workload = "a/ReplicaSet/web";
  private Consumer<NodeSpec> guard = _ -> {};

  DrainNodeTest(@TempDir Path directory) {
    Bundle bundle = Fixture.bundle(directory);
    ClusterFacts facts =
        Fixture.facts(
            List.of(FakeHost.of(SPEC, "m1").at(Stage.PROVISIONED, SPEC, bundle).facts()),
            Optional.empty());
    RemoteScripts remote = new RemoteScripts(hosts);
    drains =
        new DrainNode(
            SPEC,
            remote,
            new ControlPlane(SPEC, facts, remote),
            Duration.ZERO,
            node -> guard.accept(node));
    nodesAreMarked("true");
  }

  private void nodesAreMarked(String leaving) {
    hosts.api.answer(
        "(GET|PATCH) /api/v1/nodes/.*",
        200,
        "{\"metadata\": {\"annotations\": {\"mainstay.dev/leaving\": \"%s\"}}}".formatted(leaving));
  }

  /** Each observation lists pods as {@code STATE NODE}. The last one repeats. w9 is not Ready. */
  private void observes(String... observations) {
    AtomicInteger next = new AtomicInteger();
    hosts.answer(
        "nodes/drain/replicas",
        _ -> {
          String[] pods =
              observations[Math.min(next.getAndIncrement(), observations.length - 1)].split(
                  ", ", -1);
          return new Output(
              0,
              IntStream.range(0, pods.length)
                  .mapToObj(i ->
                      "%s.demo.internal a/web-%d\n"
                          .formatted(pods[i].replace(" ", " " + workload + " "), i))
                  .collect(
                      Collectors.joining(
                          "", "down w9.demo.internal\ndesired " + workload + " 2\n", "")),
              "");
        });
  }

  private String calls() {
    return hosts.ran.stream()
        .filter(ran -> ran.script().matches("nodes/drain/.*|api/write"))
        .map(DrainNodeTest::call)
        .collect(Collectors.joining(" "))
        .replace(".demo.internal", "");
  }

  private static String call(FakeHosts.Ran ran) {
    if (ran.script().equals("api/write")) {
      return ran.stdin().contains("\"unschedulable\":null") ? "undrain" : "annotate";
    }
    return ran.script().replace("nodes/drain/", "")
        + (ran.script().endsWith("evict") ? ran.arguments() : "");
  }

  @Test
  void movesOneReplicaAheadOfTheDrainAndWaitsForTheOther() throws InterruptedException {
    observes(
        "ready w1, ready w1",
        "ready w1, changing w2",
        "ready w1, ready w2",
        "changing w3, ready w2",
        "ready w3, ready w2");
    drains.whileDrained(W1, LONG, reports::add, () -> {});
    assertThat(calls())
        .isEqualTo("replicas evict[w1, a/web-1] replicas replicas drain undrain replicas replicas");
    assertThat(reports).noneMatch(report -> report.startsWith("warning"));
  }

  @Test
  void aReplicaOnANodeThatIsAlsoBeingDrainedDoesNotCount() throws InterruptedException {
    observes(
        "ready w1, ready w2",
        "ready w1, ready w2",
        "changing w3, ready w2",
        "ready w3, ready w2",
        "ready w3, ready w3");
    // The timeout does not run while w1 is away.
    drains.whileDrained(
        W1, LONG, reports::add, () -> drains.beforeRemoval(W2, Duration.ZERO, reports::add));
    assertThat(calls())
        .isEqualTo(
            "replicas drain replicas evict[w2] replicas replicas drain replicas undrain replicas");
  }

  @ParameterizedTest
  @ValueSource(strings = {"changing w1, ready w2", "ready w2"})
  void theNextNodeWaitsForAnInstanceOfCloudNativePg(String afterEviction) {
    workload = DATABASE;
    observes("ready w1, ready w2", afterEviction);
    assertThatThrownBy(() -> drains.whileDrained(W1, Duration.ZERO, reports::add, () -> {}))
        .hasMessageContainingAll("fewer ready pods", DATABASE);
  }

  @Test
  void noInstanceOfCloudNativePgIsEvictedAhead() throws InterruptedException {
    workload = DATABASE;
    observes("ready w1, ready w1");
    drains.whileDrained(W1, LONG, reports::add, () -> {});
    assertThat(calls()).isEqualTo("replicas drain undrain replicas");
  }

  @Test
  void aParallelDrainWaitsUntilTheDatabaseHasItsInstanceBack() throws InterruptedException {
    workload = DATABASE;
    observes("ready w1, ready w2", "ready w1, ready w2", "ready w2", "ready w3, ready w2");
    drains.whileDrained(
        W1, LONG, reports::add, () -> drains.beforeRemoval(W2, Duration.ZERO, reports::add));
    assertThat(calls())
        .isEqualTo("replicas drain replicas replicas replicas drain replicas undrain replicas");
  }

  private boolean removeSecondNode() throws InterruptedException {
    drains.beforeRemoval(W2, Duration.ZERO, _ -> {});
    return true;
  }

  /** Starts the removal of w2, and asserts that it waits although its timeout is zero. */
  private void secondRemovalWaits() {
    int before = hosts.ran.size();
    Thread.ofVirtual().start(second);
    await().until(() -> second.isDone() || hosts.ran.size() > before + 50);
    assertThat(second).isNotDone();
  }

  private void duringFirstEviction(Runnable check) {
    AtomicBoolean isFirst = new AtomicBoolean(true);
    hosts.answer(
        "nodes/drain/drain",
        _ -> {
          if (isFirst.getAndSet(false)) {
            check.run();
          }
          return new Output(0, "", "");
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"ready", "changing"})
  void aRemovalDoesNotTimeOutWhileAnotherOneEvictsAnInstance(String state) throws Exception {
    workload = DATABASE;
    observes(state + " w1, ready w2");
    duringFirstEviction(this::secondRemovalWaits);
    drains.beforeRemoval(W1, LONG, reports::add);
    assertThat(second.get()).isTrue();
  }

  @Test
  void aDrainThatWaitsForADatabaseLeavesItsNodeSchedulable() throws Exception {
    String pods =
        """
        desired @ 2
        ready @ w1.demo.internal a/one
        ready @ w2.demo.internal a/two
        """;
    hosts.answer(
        "nodes/drain/replicas",
        new Output(0, pods.replace("@", DATABASE) + pods.replace("@", workload), ""));
    duringFirstEviction(() -> {
      secondRemovalWaits();
      assertThat(calls()).doesNotContain("evict");
    });
    drains.beforeRemoval(W1, LONG, reports::add);
    assertThat(second.get()).isTrue();
  }

  @Test
  void anInstanceThatDoesNotReturnToItsNodeKeepsTheNextOneRunning() {
    workload = DATABASE;
    observes("ready w1, ready w2");
    duringFirstEviction(() -> observes("unschedulable -, ready w2"));
    AtomicBoolean isFirst = new AtomicBoolean(true);
    assertThatThrownBy(() ->
            drains.whileDrained(
                W1,
                Duration.ofSeconds(1),
                report -> {
                  if (report.contains("waiting for the pods") && isFirst.getAndSet(false)) {
                    secondRemovalWaits();
                  }
                },
                () -> {}))
        .hasMessageContaining("fewer ready pods");
    assertThatThrownBy(second::get).hasMessageContaining("w2.demo.internal was not drained");
  }

  @Test
  void aFailedRemovalKeepsTheNextInstanceRunning() {
    workload = DATABASE;
    observes("ready w1, ready w2", "unschedulable -, ready w2");
    hosts.answer("nodes/drain/drain", new Output(76, "", "a/other is blocked"));
    assertThatThrownBy(() -> drains.beforeRemoval(W1, Duration.ZERO, reports::add))
        .hasMessageContaining("timed out");
    assertThatThrownBy(() -> drains.beforeRemoval(W2, Duration.ZERO, reports::add))
        .hasMessageContaining("w2.demo.internal was not drained");
  }

  @Test
  void anInstanceThatBecameReadyDuringTheRunMustReturnToo() throws InterruptedException {
    workload = DATABASE;
    observes("ready w1, changing w2", "ready w1, ready w2", "changing w3, ready w2");
    drains.beforeRemoval(W1, Duration.ofSeconds(1), reports::add);
    assertThatThrownBy(() -> drains.beforeRemoval(W2, Duration.ZERO, reports::add))
        .hasMessageContaining("w2.demo.internal was not drained");
  }

  @Test
  void aDrainWaitsForAnInstanceThatAnEarlierRunHasEvictedAndThenForItsOwn() {
    workload = DATABASE;
    observes("ready w1, changing w2", "ready w1, ready w2", "ready w2");
    hosts.answer(
        "nodes/drain/drain",
        _ -> {
          assertThat(calls()).isEqualTo("replicas replicas drain");
          return new Output(0, "", "");
        });
    assertThatThrownBy(() -> drains.whileDrained(W1, Duration.ofSeconds(1), reports::add, () -> {}))
        .hasMessageContainingAll("fewer ready pods", DATABASE);
  }

  @Test
  void aDeletionAlsoWaitsForThePodOfAnOperatorAndSaysWhyItDoesNotStart() {
    hosts.answer(
        "nodes/drain/replicas",
        _ ->
            new Output(
                0,
                calls().contains("drain")
                    ? "changing a/Cluster/db w2.demo.internal a/db-1\n"
                    : """
                    ready a/Cluster/db w1.demo.internal a/db-1
                    ready a/DaemonSet/logs w1.demo.internal a/logs
                    """,
                ""));
    hosts
        .api
        .list("/api/v1/(nodes|persistentvolumes|pods)")
        .list(
            "/api/v1/namespaces/a/pods",
            """
            {"metadata": {"name": "db-1", "ownerReferences": [{"name": "db"}]}, "status": {
              "conditions": [{"status": "False", "reason": "ContainersNotReady"}],
              "containerStatuses": [{"state": {"waiting": {"reason": "ErrImagePull", "message": "no match\\nfor arm64"}}}]}}
            """);
    assertThatThrownBy(() -> drains.beforeDeletion(W1, Duration.ZERO, reports::add))
        .hasMessageEndingWith(
            "nodes:\n  a/Cluster/db: db-1 is not ready: ErrImagePull (no match for arm64)");
    // The pod has not come back, so the record stays.
    assertThat(calls()).endsWith("drain replicas undrain replicas");
  }

  @Test
  void evictedPodsThatDoNotReturnStopTheRun() {
    observes("ready w1, ready w2", "changing w3, ready w2");
    assertThatThrownBy(() -> drains.whileDrained(W1, Duration.ZERO, reports::add, () -> {}))
        .hasMessageEndingWith(": a/ReplicaSet/web");
    assertThat(calls()).contains("undrain");
  }

  @Test
  void aNodeThatItsOwnerHasCordonedDoesNotGetItsPodsBack() throws InterruptedException {
    observes("ready w1, ready w2", "unschedulable -, ready w2");
    nodesAreMarked("cordoned");
    drains.whileDrained(W1, LONG, reports::add, () -> {});
    assertThat(calls()).contains("drain annotate").doesNotContain("undrain");
    assertThat(reports.getLast()).startsWith("warning").contains("fewer ready pods");
  }

  @ParameterizedTest
  @ValueSource(strings = {"unschedulable -", "changing w9", "ready w9"})
  void aRemovalDoesNotWaitForPodsThatCannotRunElsewhere(String other) throws InterruptedException {
    observes("ready w1, " + other);
    hosts.answer(
        "nodes/drain/drain",
        _ -> {
          observes("unschedulable -, " + other);
          return new Output(0, "", "");
        });
    drains.beforeRemoval(W1, LONG, reports::add);
    assertThat(reports).filteredOn(report -> report.startsWith("warning")).hasSize(2);
  }

  @Test
  void aDeadNodeHasNoPodToWaitFor() throws InterruptedException {
    observes("ready w9, ready w9");
    drains.beforeRemoval(Fixture.node("w9", W1.role(), "10.77.0.99"), LONG, reports::add);
    assertThat(calls()).isEqualTo("replicas drain");
  }

  @Test
  void theLastReplicaStaysIfTheReplacementOfTheFirstDoesNotStart() {
    observes("ready w1, ready w1", "ready w1, changing w2");
    assertThatThrownBy(() -> drains.whileDrained(W1, Duration.ZERO, reports::add, () -> {}))
        .hasMessageContaining("too few ready pods elsewhere: a/ReplicaSet/web");
    assertThat(calls()).isEqualTo("replicas evict[w1, a/web-1] replicas undrain");
  }

  @Test
  void aStandbyThatIsNeverReadyDoesNotBlockADrain() throws InterruptedException {
    observes("ready w1, changing w2");
    drains.whileDrained(W1, Duration.ZERO, reports::add, () -> {});
    assertThat(calls()).contains(" drain ");
  }

  @Test
  void theLastReplicaStaysAfterAnotherNodeHasFailed() {
    observes("ready w1, ready w2", "unschedulable -, ready w2");
    Failure failure = new Failure.Failed(FakeError.HOST_DOWN, "w1 did not return", "");
    assertThatThrownBy(() ->
            drains.whileDrained(
                W1,
                LONG,
                reports::add,
                () -> {
                  throw failure;
                }))
        .isSameAs(failure);
    assertThatThrownBy(() -> drains.whileDrained(W2, LONG, reports::add, () -> {}))
        .hasMessageContaining("w2.demo.internal was not drained");
    assertThat(calls()).isEqualTo("replicas drain undrain replicas undrain");
  }

  private String adviceFor(String pods) {
    observes("ready w1, ready w2");
    hosts.answer("nodes/drain/drain", new Output(76, pods, "a/web-0 is Failed and terminating"));
    return catchThrowableOfType(
            Failure.class, () -> drains.whileDrained(W1, Duration.ZERO, reports::add, () -> {}))
        .advice();
  }

  @Test
  void namesTheFinalizerThatBlocksADrain() {
    assertThat(adviceFor("pod a web-0 example.com/hold\n"))
        .containsOnlyOnce("the finalizer example.com/hold")
        .contains("`kubectl -n a patch pod web-0 ")
        .doesNotContain("PodDisruptionBudget");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "pod a db\n", "pod a web-0 example.com/hold\npod a db\n"})
  void podsWithoutAFinalizerGetTheGeneralAdvice(String pods) {
    assertThat(adviceFor(pods)).contains("PodDisruptionBudget").doesNotContain("patch pod db");
  }

  @Test
  void noDrainEvictsAPodIfThatLosesUnannouncedData() {
    observes("ready w1, ready w1");
    guard =
        _ ->
            AnnouncedLosses.NONE.require(
                List.of(Loss.of("shop/data", "the deleted claim shop/data")));

    assertThatThrownBy(() -> drains.whileDrained(W1, LONG, reports::add, () -> {}))
        .hasMessageContaining("shop/data");
    assertThatThrownBy(() -> drains.beforeRemoval(W1, LONG, reports::add))
        .hasMessageContaining("shop/data");
    assertThat(calls()).doesNotContain("evict").doesNotContainPattern("\\bdrain");
  }
}
