package dev.mainstay.cluster.checks.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.certificates.HostCertificatesTest;
import dev.mainstay.cluster.facts.HostFactsTest;
import dev.mainstay.cluster.facts.HostPaths;
import dev.mainstay.cluster.fixture.FakeError;
import dev.mainstay.cluster.fixture.FakeHosts;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.health.StatusError;
import dev.mainstay.cluster.observe.ClusterAnswersTest;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.status.ClusterStatus;
import dev.mainstay.cluster.status.ShowStatus;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Output;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Parsing the report of a host into the problems of a status. */
final class HostHealthTest {
  private static final Duration PATIENCE = Duration.ofMillis(500);
  private static final Instant LEAF_ENDS = Instant.parse("2027-11-23T16:40:01Z");

  @Test
  void backendsAreThoseOfTheApiWithoutTheLastResort() {
    HostHealth health =
        HostHealth.parse(
            """
            backend masters m1 UP 3600
            backend masters m2 DOWN 1/3 3600
            backend masters m3 NOLB 3600
            backend masters last-m1 no check\s
            backend ready self UP 3600
            """);
    assertThat(health.backends())
        .containsExactly(
            new HostHealth.Backend("m1", true),
            new HostHealth.Backend("m2", false),
            new HostHealth.Backend("m3", false));
  }

  @Test
  void aMasterIsLostWhenNoProbeHasReachedItForAWhile() {
    assertThat(
            HostHealth.parse(
                    """
                    backend masters m1 DOWN 10
                    backend masters m2 DOWN 9
                    backend masters m3 DOWN 1/3 3600
                    backend masters m4 NOLB 3600
                    backend masters m5 UP 3600
                    backend masters m6 DOWN
                    backend masters last-m1 DOWN 3600
                    """)
                .lost())
        .containsExactly("m1");
  }

  @Test
  void aMasterServesWhenItsOwnProxyHasFoundItReadyForAWhile() {
    assertThat(HostHealth.parse("backend ready self UP 10\n").serving()).isTrue();
    assertThat(HostHealth.parse("backend ready self UP 1/2 10\n").serving()).isTrue();
    for (String other : List.of("UP 9", "UP", "DOWN 3600", "NOLB 3600", "no check 3600")) {
      assertThat(HostHealth.parse("backend ready self " + other + "\n").serving()).isFalse();
    }
    assertThat(HostHealth.parse("backend alive self UP 3600\n").serving()).isFalse();
  }

  @Test
  void aMasterIsUpForItselfWhileItsApiserverIsAlive() {
    String config =
        """
        backend masters self no check 60
        backend kept self no check 60
        backend alive self %s 3
        backend ready self DOWN 60
        """;
    for (String state : List.of("UP", "UP 1/2")) {
      assertThat(HostHealth.parse(config.formatted(state)).backends())
          .containsExactly(new HostHealth.Backend("self", true));
    }
    for (String state : List.of("DOWN", "DOWN 1/2")) {
      assertThat(HostHealth.parse(config.formatted(state)).backends())
          .containsExactly(new HostHealth.Backend("self", false));
    }
  }

  @Test
  void aMasterThatNobodyWatchesYetTakesTrafficUnchecked() {
    assertThat(HostHealth.parse("backend masters self no check\n").backends())
        .containsExactly(new HostHealth.Backend("self", true));
  }

  // a status of one master

  private final FakeHosts hosts = new FakeHosts();
  private final ClusterSpec spec = Fixture.spec(1, 0);

  private static Output report(String health) {
    return new Output(0, health + HostFactsTest.MASTER, "");
  }

  private ClusterStatus show(Duration beforeTheEnd) throws InterruptedException {
    return show(beforeTheEnd, PATIENCE);
  }

  /** Long patience costs nothing where the API answers, and a busy machine needs it. */
  private ClusterStatus show(Duration beforeTheEnd, Duration patience) throws InterruptedException {
    hosts.answer(
        "observe/observe",
        report(
            "backend masters self no check\nkubeconfig /x.conf "
                + HostCertificatesTest.LEAF
                + "\n"));
    return new ShowStatus(hosts, Clock.fixed(LEAF_ENDS.minus(beforeTheEnd), ZoneOffset.UTC))
        .show(spec, patience);
  }

  @Test
  void aReadyMasterWhoseApiCannotBeQueriedIsNotDown() throws Exception {
    ClusterStatus status = show(Duration.ofDays(300));
    assertThat(status.state()).isEqualTo(ClusterStatus.State.UNKNOWN);
    assertThat(status.problems())
        .extracting(Problem::what)
        .contains(
            "the local proxy is not running",
            "the nodes report a ready API server, but Mainstay could not query it");
    ClusterStatus.NodeStatus node = status.nodes().getFirst();
    assertThat(node.reachable()).isTrue();
    assertThat(node.hostsBlock()).isEqualTo("missing");
    assertThat(node.proxyActive()).isFalse();
    assertThat(node.earliestExpiry()).contains(LEAF_ENDS);
  }

  @Test
  void certificatesThatEndSoonAreAWarningAndEndedOnesAnError() throws Exception {
    assertThat(show(Duration.ofDays(29)).problems())
        .anySatisfy(problem -> {
          assertThat(problem.what()).isEqualTo("the certificate /x.conf expires at " + LEAF_ENDS);
          assertThat(problem.isError()).isFalse();
          assertThat(problem.advice()).isEqualTo("Run `mainstay certs renew`.");
        });
    assertThat(show(Duration.ofDays(-1)).problems())
        .anySatisfy(problem -> {
          assertThat(problem.what()).isEqualTo("the certificate /x.conf expired at " + LEAF_ENDS);
          assertThat(problem.isError()).isTrue();
        });
    assertThat(show(Duration.ofDays(31)).problems())
        .noneMatch(problem -> problem.what().contains("certificate"));
  }

  @Test
  void aHostThatDoesNotAnswerIsAProblemAndStillANode() throws Exception {
    hosts.cut(
        "m1", new Failure.Unreachable(FakeError.HOST_DOWN, "m1 is off", "switch it on", true));
    ClusterStatus status = show(Duration.ofDays(300));
    assertThat(status.problems().getFirst())
        .isEqualTo(Problem.error(FakeError.HOST_DOWN, "m1", "m1 is off", "switch it on"));
    assertThat(status.nodes().getFirst().reachable()).isFalse();
    assertThat(status.nodes().getFirst().hostsBlock()).isEqualTo("unknown");
    assertThat(status.isUnreachable()).isTrue();
    assertThat(status.state()).isEqualTo(ClusterStatus.State.DOWN);
  }

  @Test
  void aHostThatDoesNotAnswerInTimeHidesNoneOfTheOthersAndComesWhenItDoes() throws Exception {
    CountDownLatch answers = new CountDownLatch(1);
    hosts.answer("observe/cluster", new Output(0, ClusterAnswersTest.WHOLE, ""));
    hosts.answer(
        "observe/observe",
        ran -> {
          if (ran.node().equals("w1")) {
            try {
              answers.await();
            } catch (InterruptedException stopped) {
              throw new IllegalStateException(stopped);
            }
          }
          return report("backend masters m1 UP 60\n");
        });
    ClusterSpec two = Fixture.spec(1, 1);
    ShowStatus show = new ShowStatus(hosts, Clock.fixed(LEAF_ENDS, ZoneOffset.UTC));
    ClusterStatus without = show.show(two, Duration.ofSeconds(2));
    assertThat(without.nodes())
        .extracting(ClusterStatus.NodeStatus::reachable)
        .containsExactly(true, false);
    assertThat(without.problems())
        .contains(
            Problem.error(
                StatusError.HOST_RESPONSE_TIMEOUT,
                "w1",
                "did not respond within 2 s",
                "Check that the host is running and is not overloaded."));
    answers.countDown();
    assertThat(show.show(two, Duration.ofMinutes(1)).nodes())
        .extracting(ClusterStatus.NodeStatus::reachable)
        .containsExactly(true, true);
    // one look at it, however often it was waited for
    assertThat(hosts.scripts()).containsOnlyOnce("w1 observe/observe");
  }

  @Test
  void aHostThatIsAlwaysSlowIsNotReportedAsUnreachableByAWatch() throws Exception {
    hosts.answer("observe/cluster", new Output(0, ClusterAnswersTest.WHOLE, ""));
    Iterator<Integer> delays = List.of(1500, 300).iterator();
    hosts.answer(
        "observe/observe",
        _ ->
            new CompletableFuture<Output>()
                .completeOnTimeout(
                    new Output(0, HostFactsTest.MASTER, ""), delays.next(), TimeUnit.MILLISECONDS)
                .join());
    ShowStatus show = new ShowStatus(hosts, Clock.systemUTC());
    show.show(Fixture.spec(1, 0), Duration.ofMinutes(1));
    assertThat(show.show(Fixture.spec(1, 0), Duration.ofMillis(10)).nodes())
        .extracting(ClusterStatus.NodeStatus::reachable)
        .containsExactly(true);
  }

  @Test
  void aStatusWaitsForNoStepAndAPlansObservationDoes() throws Exception {
    show(Duration.ofDays(300));
    assertThat(
            hosts.ran.stream()
                .filter(ran -> ran.script().equals("observe/observe"))
                .findFirst()
                .orElseThrow()
                .arguments())
        .startsWith("0", "pods=ipv4", "blocks=", HostPaths.ALL.getFirst());
    new Observe(hosts, Clock.systemUTC()).host(spec, Fixture.node(spec, "m1"));
    assertThat(hosts.ran.getLast().arguments()).startsWith("600");
  }

  @Test
  void etcdWithALearnerIsDegradedAndCanLoseNobody() throws Exception {
    hosts.answer("observe/cluster", new Output(0, ClusterAnswersTest.WHOLE, ""));
    ClusterStatus status = show(Duration.ofDays(300), Duration.ofSeconds(30));
    assertThat(status.etcd()).isEqualTo(new ClusterStatus.Etcd(3, 1, "m1", 0));
    assertThat(status.state()).isEqualTo(ClusterStatus.State.DEGRADED);
    assertThat(status.nodes().getFirst().ready()).isTrue();
    assertThat(status.nodes().getFirst().kubelet()).isEqualTo("v1.36.3");
    assertThat(status.problems())
        .contains(
            Problem.warning(
                StatusError.HOSTS_BLOCK_OUTDATED,
                "m1",
                "Mainstay's block in /etc/hosts is missing",
                "Run `mainstay apply` to repair it."),
            Problem.error(
                StatusError.COMPONENT_UNHEALTHY,
                "m2.demo.internal",
                "the etcd member is still a learner",
                "If the problem persists, look for errors with `mainstay logs`. Run `mainstay"
                    + " apply` to repair the configuration."));
  }

  @Test
  void aWorkerWhoseProxySeesNoMasterIsShown() throws Exception {
    hosts.answer("observe/cluster", new Output(0, ClusterAnswersTest.WHOLE, ""));
    hosts.answer(
        "observe/observe",
        ran ->
            report(
                ran.node().equals("w1")
                    ? "backend masters m1 DOWN 60\nbackend masters last-m1 no check \n"
                    : "backend masters self no check \nbackend ready self UP 60\n"));
    ClusterStatus status =
        new ShowStatus(hosts, Clock.fixed(LEAF_ENDS, ZoneOffset.UTC))
            // a busy machine must not make it late
            .show(Fixture.spec(1, 1), Duration.ofSeconds(30));
    assertThat(status.problems())
        .filteredOn(problem -> problem.what().contains("no master passes the health checks"))
        .extracting(Problem::where)
        .containsExactly("w1");
  }

  @Test
  void aProxyThatIsTooImpatientAtThisMomentIsNoProblem() throws Exception {
    hosts.answer(
        "observe/observe",
        new Output(0, HostFactsTest.MASTER.replace("round-trip-class 150", "no-class"), ""));
    ClusterStatus status =
        new ShowStatus(hosts, Clock.fixed(LEAF_ENDS, ZoneOffset.UTC))
            .show(Fixture.spec(1, 1), PATIENCE);
    assertThat(status.problems())
        .filteredOn(problem -> problem.where().equals("w1"))
        .extracting(Problem::what)
        .isNotEmpty()
        .noneMatch(what -> what.contains("haproxy.cfg"));
  }

  @Test
  void theApiIsQueriedEvenIfEveryHostIsTooSlowToInspect() throws Exception {
    CompletableFuture<Output> late = new CompletableFuture<>();
    hosts.answer("observe/observe", _ -> late.join());
    ShowStatus show = new ShowStatus(hosts, Clock.systemUTC());
    ClusterStatus unknown = show.show(spec, Duration.ZERO);
    hosts.answer("observe/cluster", new Output(0, ClusterAnswersTest.WHOLE, ""));
    ClusterStatus known = show.show(spec, Duration.ZERO);
    late.complete(new Output(1, "", ""));
    assertThat(unknown.state()).isEqualTo(ClusterStatus.State.UNKNOWN);
    assertThat(unknown.isUnreachable()).isFalse();
    assertThat(known.state()).isEqualTo(ClusterStatus.State.DEGRADED);
    assertThat(known.nodes().getFirst().ready()).isTrue();
  }
}
