package dev.mainstay.features.drill;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.FakeHosts;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.lock.LockError;
import dev.mainstay.cluster.observe.ClusterAnswersTest;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.features.drill.DrillReport.Round;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Output;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The fault on one target, against fake hosts and without observers. */
@Timeout(60)
final class DrillTurnTest {
  private static final ClusterSpec SPEC = Fixture.spec(3, 0);
  private static final NodeSpec TARGET = Fixture.node(SPEC, "m2");

  private final FakeHosts hosts = new FakeHosts();
  private final List<String> said = Collections.synchronizedList(new ArrayList<>());
  private final ClusterFacts facts;
  private StopSignal stop = new StopSignal();
  private Fault fault = Fault.MASTER_DOWN;
  private Duration lasts = Duration.ofSeconds(5);

  DrillTurnTest(@TempDir Path folder) {
    facts =
        Fixture.facts(
            SPEC.nodes().stream()
                .map(node ->
                    FakeHost.of(SPEC, node.name().value())
                        .at(Stage.PROVISIONED, SPEC, Fixture.bundle(folder))
                        .facts())
                .toList(),
            Optional.empty());
  }

  @BeforeEach
  void well() {
    hosts.answer("observe/cluster", new Output(0, cluster(3), ""));
    hosts.answer("drill/strike", new Output(0, "striking\n", ""));
    hosts.answer("drill/heal", new Output(0, "healed\n", ""));
  }

  private static String list(String each) {
    return SPEC.masters().stream()
        .map(master ->
            each.replace("NAME", SPEC.kubernetesName(master).value())
                .replace("ADDRESS", master.address().value())
                .replace("NUMBER", master.name().value().substring(1)))
        .collect(Collectors.joining(","));
  }

  /** What a master says of a cluster that is well, but for the members of etcd. */
  private static String cluster(int healthy) {
    String status =
        SPEC.masters().stream()
            .limit(healthy)
            .map(master ->
                "{\"Status\":{\"header\":{\"member_id\":%s},\"leader\":1}}"
                    .formatted(master.name().value().substring(1)))
            .collect(Collectors.joining(","));
    return ClusterAnswersTest.line(
            "nodes",
            "{\"items\":[%s]}"
                .formatted(
                    list(
                        """
                        {"metadata":{"name":"NAME",
                          "annotations":{"flannel.alpha.coreos.com/public-ip":"ADDRESS"}},"status":{
                          "addresses":[{"type":"InternalIP","address":"ADDRESS"}],
                          "conditions":[{"type":"Ready","status":"True"}]}}\
                        """)))
        + ClusterAnswersTest.line(
            "daemonsets",
            """
            {"kind":"DaemonSetList","items":[{"metadata":{"name":"kube-proxy"},
             "status":{"desiredNumberScheduled":3,"numberReady":3}}]}
            """)
        + ClusterAnswersTest.line(
            "deployments",
            """
            {"kind":"DeploymentList","items":[{"metadata":{"name":"coredns"},"spec":{"replicas":2},
             "status":{"readyReplicas":2}}]}
            """)
        + ClusterAnswersTest.line("network", "{\"items\":[]}")
        + ClusterAnswersTest.line(
            "endpoints",
            "{\"items\":[{\"endpoints\":[%s]}]}".formatted(list("{\"addresses\":[\"ADDRESS\"]}")))
        + ClusterAnswersTest.line("description", "")
        + ClusterAnswersTest.line("corefile", "")
        + ClusterAnswersTest.line("policies", "")
        + ClusterAnswersTest.line("runtimes", "")
        + ClusterAnswersTest.line(
            "members",
            "{\"members\":[%s]}"
                .formatted(
                    list(
                        """
                        {"ID":NUMBER,"name":"NAME","peerURLs":["https://NAME:2380"]}\
                        """)))
        + ClusterAnswersTest.line("etcd-status", "[" + status + "]");
  }

  private Optional<Round> turn() throws InterruptedException {
    return turn(Duration.ofSeconds(1));
  }

  /**
   * Runs it.
   *
   * @param tick how far the clock goes whenever somebody looks at it
   */
  private Optional<Round> turn(Duration tick) throws InterruptedException {
    AtomicLong clock = new AtomicLong();
    RunDrill.Listener listener =
        new RunDrill.Listener() {
          @Override
          public void happened(Duration at, String what) {
            said.add(what);
          }

          @Override
          public void looks(Duration at, List<RunDrill.View> views) {}
        };
    try (NodeObservers nobody = new NodeObservers()) {
      return new DrillTurn(
              new DrillTurn.Setting(
                  new Drill(SPEC, fault, List.of(TARGET), lasts),
                  new PlanDrill.Turn(TARGET, Fixture.node(SPEC, "m1"), List.of()),
                  facts,
                  new Stopwatch(() -> clock.getAndAdd(tick.toNanos()), 0),
                  listener,
                  stop),
              hosts,
              new Observe(hosts, Clock.systemUTC()),
              nobody)
          .run();
    }
  }

  private void assertNothingIsBroken() {
    assertThat(hosts.scripts()).doesNotContain("m2 drill/strike", "m2 drill/heal");
  }

  private static List<String> reasons(Round round) {
    return round.broken().stream().map(failure -> String.valueOf(failure.getMessage())).toList();
  }

  @Test
  void aMasterIsStruckHealedAndWaitedFor() throws Exception {
    Round round = turn().orElseThrow();
    assertThat(round.broken()).isEmpty();
    assertThat(round.recovery()).isPresent();
    assertThat(round.moments().healed().orElseThrow())
        .isBetween(round.moments().struck().plus(lasts), round.moments().end());
    assertThat(hosts.scripts().stream().filter(one -> one.startsWith("m2 drill")))
        .containsExactly("m2 drill/strike", "m2 drill/heal");
    assertThat(said)
        .containsExactly(
            "m2: the kubelet, the static pods and the local proxy are killed",
            "m2: fault reverted",
            "the cluster is healthy");
  }

  @Test
  void whatDoesNotLastIsNotWaitedFor() throws Exception {
    fault = Fault.PROXY_RESTART;
    lasts = Duration.ofHours(1);
    Round round = turn().orElseThrow();
    assertThat(round.recovery().orElseThrow()).isLessThan(Duration.ofMinutes(1));
    assertThat(said)
        .containsExactly("m2: " + Fault.PROXY_RESTART.meaning(), "the cluster is healthy");
  }

  @Test
  void whoIsToStopStrikesNobody() throws Exception {
    stop.request();
    assertThat(turn()).isEmpty();
    assertNothingIsBroken();
  }

  @Test
  void aStopInTheLastMomentIsHeard() throws Exception {
    hosts.answer(
        "observe/cluster",
        _ -> {
          stop.request();
          return new Output(0, cluster(3), "");
        });
    assertThat(turn()).isEmpty();
    assertNothingIsBroken();
  }

  @Test
  void withoutTheLockOfTheClusterNobodyIsStruck() {
    Failure lost = new Failure.Locked(LockError.CLUSTER_LOCK_LOST, "the lock was lost", "");
    stop = new StopSignal(() -> Optional.of(lost));
    assertThatThrownBy(this::turn).isSameAs(lost);
    assertNothingIsBroken();
  }

  @Test
  void aMemberThatDiedSinceThePlanHoldsItUp() {
    hosts.answer("observe/cluster", new Output(0, cluster(2), ""));
    assertThatThrownBy(this::turn)
        .isInstanceOf(Failure.Refused.class)
        .hasMessageContaining("only 1 of 3 etcd members would stay healthy, but a quorum needs 2");
    assertNothingIsBroken();
  }

  @Test
  void anApiThatIsSilentByNowHoldsItUp() {
    hosts.answer("observe/cluster", new Output(1, "", ""));
    assertThatThrownBy(this::turn)
        .isInstanceOf(Failure.Refused.class)
        .hasMessageContaining("the API server on m1 stopped responding");
    assertNothingIsBroken();
  }

  @Test
  void aStrikeThatDidNotStrikeIsWhatIsTold() {
    hosts.answer("drill/strike", new Output(1, "", "etcd does not run here"));
    hosts.answer("drill/heal", new Output(1, "", "the connection is gone"));
    assertThatThrownBy(() -> turn(Duration.ofSeconds(30)))
        .isInstanceOf(Failure.Failed.class)
        .hasMessageContaining("etcd does not run here");
    assertThat(said).singleElement().asString().contains("the connection is gone");
  }

  @Test
  void aStrikeThatBrokeOffIsHealedAndReported() throws Exception {
    hosts.answer("drill/strike", new Output(1, "striking\n", "the proxy does not stop"));
    Round round = turn().orElseThrow();
    assertThat(reasons(round)).singleElement().asString().contains("the proxy does not stop");
    assertThat(round.recovery()).isPresent();
    assertThat(hosts.scripts()).contains("m2 drill/heal");
  }

  @Test
  void whatCannotBeHealedLeavesAReport() throws Exception {
    hosts.answer("drill/heal", new Output(1, "", "the connection is gone"));
    Round round = turn(Duration.ofSeconds(30)).orElseThrow();
    assertThat(reasons(round))
        .singleElement()
        .asString()
        .contains("could not be reverted from the control machine", "the connection is gone");
    assertThat(round.moments().healed()).isEmpty();
    assertThat(round.recovery()).isEmpty();
  }

  @Test
  void aStopWhileTheMasterComesBackIsObeyed() throws Exception {
    hosts.answer(
        "steps/answers",
        _ -> {
          stop.request();
          return new Output(75, "", "no answer through the local proxy");
        });
    Round round = turn().orElseThrow();
    assertThat(reasons(round)).containsExactly("the drill was interrupted");
    assertThat(round.moments().healed()).isPresent();
    assertThat(round.recovery()).isEmpty();
  }

  @Test
  void fencingIsForbiddenForLongerThanTheFaultCanLast() throws Exception {
    hosts.answer("failover/guard", new Output(0, "1800000000\n", ""));
    assertThat(turn()).isPresent();
    assertThat(hosts.scripts())
        .containsSubsequence(
            "m1 failover/guard", "m2 drill/strike", "m2 drill/heal", "m1 failover/guard");
    assertThat(hosts.ran)
        .map(ran -> String.join(" ", ran.arguments()))
        .contains("forbid m2.demo.internal 605", "restore m2.demo.internal 1800000000");
  }

  @Test
  void injectsNothingIfFencingCannotBeForbidden() {
    hosts.answer("failover/guard", new Output(1, "", "timed out"));
    assertThatThrownBy(this::turn).hasMessageContaining("suspending fencing");
    assertNothingIsBroken();
  }
}
