package dev.mainstay.cluster.causes;

import static dev.mainstay.cluster.health.StatusError.COMPONENT_UNHEALTHY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.checks.pods.OutcomeError;
import dev.mainstay.cluster.facts.HostError;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.fixture.FakeError;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.FakeHosts;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.health.ClusterHealth;
import dev.mainstay.cluster.health.StatusError;
import dev.mainstay.cluster.network.wireguard.WireGuardError;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.remote.QueryError;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.ErrorCode;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Output;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ExplainProblemsTest {
  private static final ClusterSpec SPEC = Fixture.spec(3, 1);
  private final List<Problem> problems = new ArrayList<>();
  private final List<Outage> outages = new ArrayList<>();
  private final Map<NodeName, Failure> unreachable = new HashMap<>();
  @TempDir Path folder = Path.of("");

  private void reports(String node, String... lines) {
    outages.addAll(
        Outage.parse(
            new NodeName(node), "outage " + String.join("\noutage ", lines), Instant.EPOCH));
  }

  private void has(ErrorCode code, String where, String what) {
    problems.add(Problem.error(code, where, what, ""));
  }

  private void isUnreachable(String node, boolean isOff) {
    unreachable.put(
        new NodeName(node), new Failure.Unreachable(FakeError.HOST_DOWN, "no SSH", "", isOff));
    has(FakeError.HOST_DOWN, node, "no SSH");
  }

  /** Each root cause, with the number of its consequences. */
  private List<String> roots() {
    Bundle bundle = Fixture.bundle(folder);
    ClusterFacts facts =
        new ClusterFacts(
            SPEC.nodes().stream()
                .filter(node -> !unreachable.containsKey(node.name()))
                .collect(
                    Collectors.toMap(
                        NodeSpec::name,
                        node -> new FakeHost(node).at(Stage.PROVISIONED, SPEC, bundle).facts())),
            unreachable,
            Optional.of(Fixture.api(SPEC, bundle)));
    return ExplainProblems.explain(SPEC, facts, outages, problems)
        .group(problems)
        .entrySet()
        .stream()
        .map(group -> ClusterHealth.line(group.getKey()) + " +" + group.getValue().size())
        .toList();
  }

  @Test
  void aChainOfFailuresIsOneProblemAndOthersStayVisible() {
    has(HostError.DISK_FULL, "m2", "full");
    has(COMPONENT_UNHEALTHY, "m2.demo.internal", "unhealthy member");
    has(StatusError.CONFIGURATION_DRIFT, "m2", "drift");
    has(COMPONENT_UNHEALTHY, "w1", "is not Ready");
    reports(
        "m2",
        "kubelet|not-ready|||",
        "kube-apiserver|exited|9|1|deadline exceeded",
        "etcd|exited|5|1|no space left on device");
    assertThat(roots()).containsExactly("m2: full +4", "m2: drift +0", "w1: is not Ready +0");
  }

  @Test
  void aTunnelThatIsDownExplainsWhyThePodsOfItsNodeAreUnreachable() {
    has(OutcomeError.PODS_UNREACHABLE, "w1", "no response");
    has(WireGuardError.WIREGUARD_DOWN, "w1", "down");
    assertThat(roots()).containsExactly("w1: down +1");
  }

  @Test
  void aWrongFlagIsNotBlamedOnEtcd() {
    reports("m1", "etcd|frozen|||", "kube-apiserver|exited|9|1|Error: unknown flag: --x");
    assertThat(roots()).containsExactly("m1: etcd is down +0", "m1: kube-apiserver is down +0");
  }

  @Test
  void aSurvivorIsNotBlamedForTheLostQuorum() {
    isUnreachable("m3", true);
    reports("m2", "etcd|killed|5|9|");
    reports("m1", "etcd|no-leader|5|m2 m3|", "kube-apiserver|not-ready|5|etcd|");
    has(StatusError.API_UNAVAILABLE, "demo", "no API");
    assertThat(roots()).containsExactly("m3: no SSH +0", "m2: etcd is down +3");
  }

  @Test
  void partitionedMembersDoNotExplainEachOther() {
    reports("m1", "etcd|no-leader|5|m2|");
    reports("m2", "etcd|no-leader|5|m1|");
    assertThat(roots()).hasSize(2);
  }

  @Test
  void aRejectedLoginExplainsNothing() {
    isUnreachable("w1", false);
    has(StatusError.KUBELET_UNREACHABLE, "w1", "no kubelet");
    assertThat(roots()).hasSize(2);
  }

  @Test
  void neitherTheKubeletNorAControllerIsBlamedForTheApi() {
    reports("m1", "kubelet|stopped|5||", "kube-scheduler|exited|5|1|");
    reports("m2", "kube-apiserver|exited|5|1|");
    has(StatusError.API_UNAVAILABLE, "demo", "no API");
    assertThat(roots())
        .containsExactly(
            "m2: kube-apiserver is down +1",
            "m1: kubelet is not running +0",
            "m1: kube-scheduler is down +0");
    assertThat(problems)
        .noneMatch(problem -> problem.isError() && problem.what().contains("scheduler"));
  }

  @Test
  void evidenceUsesOurClockAndHasNoSecretOrEscapeSequence() {
    Outage outage =
        Outage.parse(
                new NodeName("m1"),
                "now 5000\noutage etcd|exited|4900|1|a|b \033[31mpassword=hunter2 is wrong",
                Instant.ofEpochSecond(1000))
            .getFirst();
    assertThat(outage.since()).contains(Instant.ofEpochSecond(900));
    assertThat(outage.logLine()).contains("a|b password=*** is wrong");
  }

  @Test
  void aHealthyClusterNeedsNoQuery() throws InterruptedException {
    Bundle bundle = Fixture.bundle(folder);
    List<FakeHost> machines =
        SPEC.nodes().stream()
            .map(node -> new FakeHost(node).at(Stage.PROVISIONED, SPEC, bundle))
            .toList();
    FakeHosts hosts = new FakeHosts();
    for (String state : List.of("active enabled", "failed enabled")) {
      assertThat(hosts.ran).isEmpty();
      machines.getLast().units.put("containerd", state);
      new FindOutages(hosts, Clock.systemUTC())
          .find(
              SPEC,
              Fixture.facts(
                  machines.stream().map(FakeHost::facts).toList(),
                  Optional.of(Fixture.api(SPEC, bundle))),
              Duration.ofMinutes(1),
              problems::add);
    }
    assertThat(hosts.scripts()).containsExactly("w1 causes/diagnose");
  }

  @Test
  void aReadyApiServerIsNotProbedAgainAndAFailedInspectionKeepsTheLastResult()
      throws InterruptedException {
    Bundle bundle = Fixture.bundle(folder);
    FakeHost master = new FakeHost(SPEC.masters().getFirst()).at(Stage.PROVISIONED, SPEC, bundle);
    master.units.put("containerd", "failed enabled");
    ClusterFacts facts = Fixture.facts(List.of(master.facts()), Optional.empty());
    FakeHosts hosts = new FakeHosts();
    FindOutages finder = new FindOutages(hosts, Clock.systemUTC());
    String found = "outage containerd|stopped|||\n";
    for (Output output : List.of(new Output(0, found, ""), new Output(1, "", "failed"))) {
      hosts.answer("causes/diagnose", output);
      assertThat(finder.find(SPEC, facts, Duration.ofMinutes(1), problems::add))
          .extracting(outage -> outage.component().word())
          .containsExactly("containerd");
    }
    assertThat(hosts.ran.getFirst().arguments()).startsWith("master", "-", "ready");
    assertThat(problems).isEmpty();

    assertThat(
            new FindOutages(hosts, Clock.systemUTC())
                .find(SPEC, facts, Duration.ofMinutes(1), problems::add))
        .isEmpty();
    assertThat(problems)
        .as("a failure without an earlier result")
        .extracting(Problem::code)
        .containsExactly(QueryError.OBSERVATION_FAILED);
  }

  @Test
  void anApplyIsNotAdvisedForAUnitThatCrashes() {
    problems.add(ClusterHealth.notRunning("w1", "kubelet"));
    reports("w1", "kubelet|exited|5|1|invalid maxPods");
    assertThat(roots()).containsExactly("w1: kubelet is not running +0");
    assertThat(problems.getFirst().advice())
        .contains("mainstay logs w1 kubelet")
        .doesNotContain("apply");
  }

  @Test
  void theKubeletsLogExplainsAPodThatNeverStarted() {
    reports("m1", "etcd|exited|5|1|", "kube-apiserver|not-started|||");
    assertThat(outages)
        .extracting(outage -> outage.reporter().word())
        .containsExactly("etcd", "kubelet");
  }
}
