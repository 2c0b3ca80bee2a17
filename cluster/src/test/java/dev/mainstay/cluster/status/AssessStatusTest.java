package dev.mainstay.cluster.status;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.checks.hosts.HostHealth;
import dev.mainstay.cluster.etcd.EtcdBackupFiles;
import dev.mainstay.cluster.facts.HostError;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.facts.UnreachedPeers;
import dev.mainstay.cluster.fixture.FakeError;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.Plans;
import dev.mainstay.cluster.fixture.Samples;
import dev.mainstay.cluster.health.StatusError;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.ObservationError;
import dev.mainstay.cluster.proxy.ProxyConfig;
import dev.mainstay.cluster.status.ClusterStatus.State;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeMarks;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.SshError;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AssessStatusTest {
  private static final ClusterSpec SPEC = Fixture.spec(1, 1);

  @TempDir Path folder = Path.of("");
  private FakeHost master = FakeHost.of(SPEC, "m1");
  private FakeHost worker = FakeHost.of(SPEC, "w1");

  /** A cluster that is well. */
  @BeforeEach
  void well() {
    Bundle bundle = Fixture.bundle(folder);
    master = FakeHost.of(SPEC, "m1").at(Stage.PROVISIONED, SPEC, bundle);
    worker = FakeHost.of(SPEC, "w1").at(Stage.PROVISIONED, SPEC, bundle);
  }

  private ClusterStatus status() {
    return status(Fixture.api(SPEC, Fixture.bundle(folder)));
  }

  private ClusterStatus status(ClusterApi api) {
    return status(api, Map.of());
  }

  private ClusterStatus status(ClusterApi api, Map<NodeName, HostHealth> healths) {
    ClusterFacts facts = Fixture.facts(List.of(master.facts(), worker.facts()), Optional.of(api));
    return Fixture.status(SPEC, facts, healths, Map.of(), Instant.EPOCH);
  }

  @Test
  void ofAWellClusterNothingIsSaid() {
    assertThat(status().problems()).isEmpty();
    assertThat(status().state()).isEqualTo(State.HEALTHY);
  }

  @Test
  void saysWhyDnsFails() {
    ClusterApi well = Fixture.api(SPEC, Fixture.bundle(folder));
    ClusterApi api =
        Samples.clusterApi(
            well.nodes(),
            List.of(Samples.workload("Deployment", "coredns", 2, 0)),
            well.members(),
            well.endpoints(),
            well.description(),
            new ClusterApi.Dns(
                well.dns().corefile(),
                List.of(),
                Set.of(),
                "[FATAL] plugin/loop: Loop (127.0.0.1:4711 -> :53) detected\n",
                Map.of()));
    assertThat(status(api).problems())
        .extracting(Problem::what)
        .contains(
            "0 of 2 pods are ready, and CoreDNS exits with: [FATAL] plugin/loop: Loop"
                + " (127.0.0.1:4711 -> :53) detected");
  }

  @Test
  void aNodeThatIsShortOfDiskSaysWhyPodsAreMissing() {
    ClusterApi well = Fixture.api(SPEC, Fixture.bundle(folder));
    ClusterApi.KubeNode first = well.nodes().getFirst();
    List<ClusterApi.KubeNode> nodes = new ArrayList<>(well.nodes());
    nodes.set(
        0,
        Samples.kubeNode(
            first.name(),
            true,
            first.kubelet(),
            first.internalIp(),
            first.machineId(),
            first.flannelIp(),
            false,
            new NodeMarks(
                first.marks().labels(),
                first.marks().annotations(),
                Optional.of(List.of("node.kubernetes.io/disk-pressure:NoSchedule")))));
    ClusterApi api =
        Samples.clusterApi(
            nodes,
            List.of(Samples.workload("Deployment", "coredns", 2, 0)),
            well.members(),
            well.endpoints(),
            well.description(),
            well.dns());
    assertThat(status(api).problems())
        .filteredOn(Problem::isError)
        .extracting(Problem::what)
        .contains(
            "has disk pressure: the kubelet rejects new pods and may evict running ones",
            "0 of 2 pods are ready (m1 has disk pressure, so new pods are rejected there)");
  }

  @Test
  void aPodThatAnotherNetworkTookIsNamed() {
    HostHealth health =
        HostHealth.parse("pod web/a 10.244.1.2\npod web/b 10.88.0.2\npod web/c 10.89.0.2\n");
    assertThat(
            status(Fixture.api(SPEC, Fixture.bundle(folder)), Map.of(worker.node.name(), health))
                .problems())
        .singleElement()
        .satisfies(problem -> {
          assertThat(problem.where()).isEqualTo("w1");
          assertThat(problem.what())
              .startsWith(
                  "pod web/b has the address 10.88.0.2, which is outside the pod network"
                      + " 10.244.0.0/16");
        });
  }

  private ClusterStatus threeOfWhichTwoDoNotReachEachOther(Optional<ClusterApi> api) {
    ClusterSpec three = Fixture.spec(3, 0);
    Map<String, Set<String>> misses =
        Map.of("m1", Set.of(), "m2", Set.of("id-m3"), "m3", Set.of("id-m2"));
    List<HostFacts> hosts = new ArrayList<>();
    misses.forEach((name, others) -> {
      FakeHost host = FakeHost.of(three, name).at(Stage.PROVISIONED, three, Fixture.bundle(folder));
      host.ready = api.isPresent();
      host.peers = Optional.of(new UnreachedPeers("id-" + name, others));
      hosts.add(host.facts());
    });
    return Fixture.status(three, Fixture.facts(hosts, api), Map.of(), Map.of(), Instant.EPOCH);
  }

  @Test
  void followersThatDoNotReachEachOtherAreNamedBeforeTheirLeaderDies() {
    ClusterStatus status =
        threeOfWhichTwoDoNotReachEachOther(
            Optional.of(Fixture.api(Fixture.spec(3, 0), Fixture.bundle(folder))));
    assertThat(status.state()).isEqualTo(State.DEGRADED);
    assertThat(status.etcd().healthy()).isEqualTo(3);
    assertThat(status.etcd().canLose()).isZero();
    assertThat(status.problems())
        .singleElement()
        .satisfies(problem -> {
          assertThat(problem.isError()).isTrue();
          assertThat(problem.where()).isEqualTo("m2");
          assertThat(problem.what())
              .isEqualTo("the etcd members on this master and on m3 cannot reach each other");
        });
  }

  @Test
  void whereNobodyLeadsWhoDoesNotReachWhomIsSaidToo() {
    ClusterStatus status = threeOfWhichTwoDoNotReachEachOther(Optional.empty());
    assertThat(status.state()).isEqualTo(State.DOWN);
    assertThat(status.problems())
        .extracting(Problem::what)
        .contains(
            "the etcd members on this master and on m3 cannot reach each other",
            "no API server responds");
  }

  @Test
  void whatADrillStoppedIsNotToBeRepaired() {
    worker.traces.add("/run/mainstay/drill");
    worker.units.put("kubelet", "inactive enabled");
    worker.units.put("mainstay-proxy", "inactive enabled");
    assertThat(status().problems())
        .containsExactly(
            Problem.warning(
                HostError.DRILL_IN_PROGRESS,
                "w1",
                "a drill has deliberately stopped components on this node",
                "Wait a few minutes. The fault is reverted automatically."));
  }

  @Test
  void anotherMachineAtANodesAddressIsToReplaceItOrNothing() {
    worker = FakeHost.of(SPEC, "w1");
    worker.machineId = "another";
    assertThat(status().problems())
        .containsExactly(
            Problem.error(
                ObservationError.MACHINE_ID_CHANGED,
                "w1",
                "the machine at 10.77.0.21 is not the one that joined the cluster as w1",
                "If the address is wrong, correct it in the cluster file. If this machine is meant"
                    + " to replace the node, run `mainstay apply --replace w1`."));
  }

  /** It was replaced while it was off, and came back. */
  @Test
  void aMachineThatRunsUnderTheNameOfAnotherIsNamedAndNothingThatFollows() {
    ClusterApi api = Fixture.api(SPEC, Fixture.bundle(folder));
    List<ClusterApi.KubeNode> nodes = new ArrayList<>(api.nodes());
    nodes.replaceAll(node ->
        node.name().startsWith("w1.")
            ? Samples.kubeNode(
                node.name(), true, node.kubelet(), "10.77.0.99", "old", "10.77.0.99", false)
            : node);
    ClusterApi doubled = Fixture.withNodes(api, nodes);
    assertThat(status(doubled).problems())
        .containsExactly(
            Problem.error(
                ObservationError.DUPLICATE_NODE_MACHINE,
                "w1",
                "a second machine is running as w1: the one at 10.77.0.99 has the machine ID old,"
                    + " and the one at 10.77.0.21 has id-of-w1",
                "Both machines run the same pods. If the machine at the address in the cluster file"
                    + " is the right one, power off and wipe the other machine, then run `mainstay"
                    + " apply`. Otherwise correct the cluster file."));
    ClusterFacts facts =
        Fixture.facts(List.of(master.facts(), worker.facts()), Optional.of(doubled));
    assertThatThrownBy(() -> Plans.of(SPEC, facts, Fixture.bundle(folder)))
        .isInstanceOf(Failure.Refused.class)
        .hasMessageStartingWith("w1: a second machine is running as w1: the one at 10.77.0.99");
  }

  @Test
  void aMasterOfAnotherEtcdClusterIsNothingForAnApply() {
    ClusterApi api = Fixture.api(SPEC, Fixture.bundle(folder));
    ClusterApi.Member member = api.members().getFirst();
    ClusterApi survivors =
        Fixture.withMembers(
            api,
            List.of(
                new ClusterApi.Member(
                    "7",
                    "m2.demo.internal",
                    List.of("https://m2.demo.internal:2380"),
                    member.learner(),
                    true,
                    true)));
    assertThat(status(survivors).problems())
        .filteredOn(problem -> problem.where().equals("m1"))
        .singleElement()
        .satisfies(problem -> {
          assertThat(problem.what()).startsWith("this master is in a different etcd cluster");
          assertThat(problem.advice()).contains("mainstay etcd members", "--replace NAME");
        });
  }

  @Test
  void whyAnEtcdWithAQuorumAnswersNobodyIsSaid() {
    master.ready = false;
    master.settings = Fixture.hazardous(Map.of("etcd-corrupt", "-"));
    ClusterFacts facts = Fixture.facts(List.of(master.facts(), worker.facts()), Optional.empty());
    assertThat(Fixture.status(SPEC, facts, Map.of(), Map.of(), Instant.EPOCH).problems())
        .extracting(Problem::what)
        .contains(
            "the members have inconsistent data (CORRUPT alarm), so etcd rejects all requests")
        .doesNotContain("no API server responds");
  }

  @Test
  void whereMastersAreMissingForAQuorumThatIsSaid() {
    ClusterSpec three = Fixture.spec(3, 0);
    FakeHost alone = FakeHost.of(three, "m1").at(Stage.PROVISIONED, three, Fixture.bundle(folder));
    alone.ready = false;
    ClusterStatus status =
        Fixture.status(
            three,
            Fixture.facts(List.of(alone.facts()), Optional.empty()),
            Map.of(),
            Map.of(),
            Instant.EPOCH);
    assertThat(status.state()).isEqualTo(State.DOWN);
    assertThat(status.problems())
        .last()
        .isEqualTo(
            Problem.error(
                StatusError.TOO_FEW_MASTERS_REACHABLE,
                "demo",
                "no API server responds: only 1 of 3 masters can be reached, and etcd needs 2 for a"
                    + " quorum",
                "Bring the unreachable masters back. If they are permanently lost, check the"
                    + " remaining members with `mainstay etcd members`, then run `mainstay etcd"
                    + " recover`."));
  }

  @Test
  void aNodeWithoutItsKubeletIsDegradedBeforeItsNodeIsNotReady() {
    worker.units.put("kubelet", "inactive enabled");
    assertThat(status().problems())
        .containsExactly(
            Problem.error(
                StatusError.UNIT_NOT_RUNNING,
                "w1",
                "kubelet is not running",
                "Run `mainstay apply` to repair it."));
    assertThat(status().state()).isEqualTo(State.DEGRADED);
  }

  @Test
  void whatRunsButNotAfterTheNextBootIsAWarning() {
    worker.units.put("kubelet", "active disabled");
    master.units.put(EtcdBackupFiles.TIMER_UNIT, "inactive enabled");
    assertThat(status().problems())
        .containsExactly(
            Problem.warning(
                StatusError.CONFIGURATION_DRIFT,
                "m1",
                EtcdBackupFiles.TIMER_UNIT + " is not running or is not enabled at boot",
                "Run `mainstay apply` to repair it."),
            Problem.warning(
                StatusError.CONFIGURATION_DRIFT,
                "w1",
                "kubelet.service is not running or is not enabled at boot",
                "Run `mainstay apply` to repair it."));
    assertThat(status().state()).isEqualTo(State.HEALTHY);
  }

  @Test
  void whatTheProxyMayNotReadAfterTheNextBootIsAWarning() {
    master.modes.put(ProxyConfig.PATH, "600");
    master.fingerprints.put("/etc/kubernetes/pki/ca.crt", "ca");
    assertThat(status().problems())
        .extracting(Problem::what)
        .containsExactly(
            ProxyConfig.PATH + " is missing, outdated or modified",
            ProxyConfig.AUTHORITY + " is missing or modified");
    master.modes.put(ProxyConfig.PATH, "644");
    master.files.put(ProxyConfig.AUTHORITY, "ca");
    assertThat(status().problems()).isEmpty();
    master.modes.put(ProxyConfig.AUTHORITY, "600");
    assertThat(status().problems()).hasSize(1);
  }

  @Test
  void dnsOnOneNodeIsAWarning() {
    ClusterApi api = Fixture.api(SPEC, Fixture.bundle(folder));
    String m1 = "m1.demo.internal";
    assertThat(status(Fixture.withDnsOn(api, List.of(m1, m1))).problems())
        .containsExactly(
            Problem.warning(
                StatusError.DNS_ON_ONE_NODE,
                "coredns",
                "all CoreDNS pods run on m1.demo.internal, so cluster DNS fails if that node fails",
                "Run `mainstay apply` to repair it."));
  }

  @Test
  void whoCannotBeReachedMayHaveACluster() {
    String name = SPEC.name().value();
    Failure gone =
        new Failure.Unreachable(FakeError.HOST_DOWN, "w1 (10.77.0.21): no route to host", "", true);
    ClusterFacts nobody =
        new ClusterFacts(Map.of(), Map.of(new NodeName("w1"), gone), Optional.empty());
    assertThat(Fixture.status(SPEC, nobody, Map.of(), Map.of(), Instant.EPOCH).problems())
        .last()
        .isEqualTo(
            Problem.error(
                StatusError.CLUSTER_STATE_UNKNOWN,
                name,
                "1 of 2 hosts are unreachable, so Mainstay cannot tell whether the cluster exists",
                "Check that the control machine can reach the network of the hosts."));
    assertThat(
            Fixture.status(
                    SPEC,
                    Fixture.facts(
                        List.of(FakeHost.of(SPEC, "m1").facts(), FakeHost.of(SPEC, "w1").facts()),
                        Optional.empty()),
                    Map.of(),
                    Map.of(),
                    Instant.EPOCH)
                .problems())
        .containsExactly(
            Problem.error(
                StatusError.CLUSTER_NOT_CREATED,
                name,
                "the cluster does not exist yet",
                "Run `mainstay apply` to create it."));
  }

  @Test
  void onlyTheClustersOwnWorkloadsCount() {
    ClusterApi well = Fixture.api(SPEC, Fixture.bundle(folder));
    List<ClusterApi.Workload> workloads = new ArrayList<>(well.workloads());
    workloads.add(Samples.workload("Deployment", "extra", 1, 0));
    workloads.add(Samples.workload("DaemonSet", "exporter", 2, 0));
    workloads.add(new ClusterApi.Workload("DaemonSet", "ours", 2, 0, "digest"));
    assertThat(
            status(
                    Samples.clusterApi(
                        well.nodes(),
                        workloads,
                        well.members(),
                        well.endpoints(),
                        well.description(),
                        well.dns()))
                .problems())
        .extracting(Problem::where)
        .containsExactly("ours");
  }

  @ParameterizedTest
  @CsvSource({
    "UP 60, UNKNOWN, report a ready API server",
    "NOLB 60, UNKNOWN, cannot tell",
    "DOWN 60, DOWN, rebuild"
  })
  void aMasterThatCannotBeInspectedIsDownOnlyIfTheWorkersAgree(
      String backend, State state, String text) {
    Failure slow = new Failure.Unreachable(SshError.SSH_HOST_UNREACHABLE, "timed out", "", true);
    ClusterFacts facts =
        new ClusterFacts(
            Map.of(worker.node.name(), worker.facts()),
            Map.of(master.node.name(), slow),
            Optional.empty());
    ClusterStatus status =
        Fixture.status(
            SPEC,
            facts,
            Map.of(worker.node.name(), HostHealth.parse("backend masters m1 " + backend)),
            Map.of(),
            Instant.EPOCH);
    assertThat(status.state()).isEqualTo(state);
    assertThat(status.problems().getLast().toString()).contains(text);
  }
}
