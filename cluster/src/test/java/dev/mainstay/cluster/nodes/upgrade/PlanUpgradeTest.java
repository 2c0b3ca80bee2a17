package dev.mainstay.cluster.nodes.upgrade;

import static dev.mainstay.cluster.fixture.Plans.ids;
import static dev.mainstay.cluster.fixture.Plans.step;
import static dev.mainstay.cluster.fixture.Plans.waits;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.HostPaths;
import dev.mainstay.cluster.facts.HostSettings;
import dev.mainstay.cluster.facts.KubeletSettings;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.fixture.FakeError;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.Plans;
import dev.mainstay.cluster.fixture.Samples;
import dev.mainstay.cluster.hosts.delivery.DeliveryAction;
import dev.mainstay.cluster.kubeadm.StaticPodTest;
import dev.mainstay.cluster.nodes.reconfigure.RestartMaster;
import dev.mainstay.cluster.nodes.settings.UploadConfig;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterApi.Stored;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.NodeRemoval;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.engine.Plan;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.ComponentSettings;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.NodeMarks;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PlanUpgradeTest {
  private static final ClusterSpec SPEC = Fixture.spec(3, 4);
  private static final ClusterSpec MORE_PODS =
      Fixture.spec(
          SPEC.nodes(),
          new ComponentSettings(
              Map.of("maxPods", 77), Map.of(), ComponentSettings.ContainerdSettings.NONE));

  private final Bundle bundle;

  PlanUpgradeTest(@TempDir Path folder) {
    bundle = Fixture.bundle(folder);
  }

  /** All hosts, those called {@code old} with the version before and without the new kubeadm. */
  private List<FakeHost> hosts(List<String> old) {
    List<FakeHost> hosts = new ArrayList<>();
    for (NodeSpec node : SPEC.nodes()) {
      FakeHost host = FakeHost.of(SPEC, node.name().value()).at(Stage.PROVISIONED, SPEC, bundle);
      if (old.contains(node.name().value())) {
        host.kubelet = "v1.35.4";
        host.artifacts.remove("a".repeat(64));
        host.artifacts.remove("e".repeat(64));
      }
      hosts.add(host);
    }
    return hosts;
  }

  private Plan<Action> plan(ClusterSpec spec, List<FakeHost> hosts) {
    return Plans.of(
        spec,
        Fixture.facts(
            hosts.stream().map(FakeHost::facts).toList(), Optional.of(Fixture.api(SPEC, bundle))),
        bundle);
  }

  private static List<String> upgrades(Plan<Action> plan) {
    return ids(plan).stream().filter(id -> id.matches("\\w+/upgrade/\\w\\d")).toList();
  }

  @Test
  void mastersGoOneAfterTheOtherAndTheLeaderLastThenWorkers() {
    Plan<Action> plan = plan(SPEC, hosts(List.of("m1", "m2", "m3", "w1", "w2", "w3", "w4")));
    assertThat(upgrades(plan))
        .containsExactly(
            "masters/upgrade/m2",
            "masters/upgrade/m3",
            "masters/upgrade/m1",
            "workers/upgrade/w1",
            "workers/upgrade/w2",
            "workers/upgrade/w3",
            "workers/upgrade/w4");
    assertThat(waits(plan, "masters/upgrade/m3", "masters/upgrade/m2")).isTrue();
    assertThat(waits(plan, "masters/upgrade/m1", "masters/upgrade/m3")).isTrue();
    assertThat(waits(plan, "workers/upgrade/w1", "masters/upgrade/m1")).isTrue();
    assertThat(waits(plan, "workers/upgrade/w2", "workers/upgrade/w1")).isTrue();
    assertThat(waits(plan, "masters/upgrade/m2", "masters/upgrade/snapshot/m1")).isTrue();
    assertThat(step(plan, "masters/upgrade/m2").what())
        .startsWith("upgrade from 1.35.4 to 1.36.3: ");
  }

  @Test
  void programsOfTheSameVersionAreReplacedOnOneWorkerAfterTheOther() {
    List<FakeHost> hosts = hosts(List.of());
    hosts.forEach(host -> host.artifacts.remove("a".repeat(64)));
    Plan<Action> plan = plan(SPEC, hosts);
    assertThat(waits(plan, "hosts/deliver/w2", "hosts/deliver/w1")).isTrue();
    assertThat(waits(plan, "hosts/deliver/w4", "hosts/deliver/w3")).isTrue();
    // those of another version only lie ready
    Plan<Action> upgrade = plan(SPEC, hosts(List.of("w1", "w2")));
    assertThat(waits(upgrade, "hosts/deliver/w2", "hosts/deliver/w1")).isFalse();
  }

  @Test
  void onlyASnapshotOfOldMastersIsCalledOneFromBeforeTheUpgrade() {
    String id = "masters/upgrade/snapshot/m1";
    assertThat(step(plan(SPEC, hosts(List.of("m1", "m2", "m3"))), id).action())
        .isEqualTo(new Action.SnapshotEtcd(Fixture.node(SPEC, "m1"), "before-upgrade"));
    assertThat(step(plan(SPEC, hosts(List.of("m1", "m3"))), id).action())
        .isEqualTo(new Action.SnapshotEtcd(Fixture.node(SPEC, "m1"), "during-upgrade"));
  }

  @Test
  void eachMasterIsLookedAtBeforeTheFirstOneStops() {
    Plan<Action> plan = plan(SPEC, hosts(List.of("m1", "m2", "m3")));
    for (String master : List.of("m1", "m2", "m3")) {
      assertThat(waits(plan, "masters/upgrade/m2", "masters/upgrade/prepare/" + master)).isTrue();
    }
    assertThat(ids(plan(SPEC, hosts(List.of("w1"))))).noneMatch(id -> id.contains("prepare"));
    List<FakeHost> hosts = hosts(List.of("m1", "m2", "m3"));
    hosts.get(1).traces.add("/var/lib/mainstay/upgrade");
    assertThat(ids(plan(SPEC, hosts))).noneMatch(id -> id.contains("prepare"));
  }

  @Test
  void aKubeletWhoseNameserversAreGoneGetsOthers() {
    List<FakeHost> hosts = hosts(List.of());
    FakeHost w1 = hosts.get(3);
    HostSettings usual = w1.settings;
    for (String gone : List.of("/run/systemd/resolve/resolv.conf", usual.resolvConf())) {
      w1.settings =
          new HostSettings(
              usual.resolvConf(),
              usual.loopbackNameserver(),
              true,
              usual.kernel(),
              List.of(),
              List.of(),
              false,
              List.of(),
              Optional.of(gone),
              Map.of(),
              Optional.empty());
      List<String> ids = ids(plan(SPEC, hosts));
      if (gone.equals(usual.resolvConf())) {
        assertThat(ids).as("it would get the same").isEmpty();
      } else {
        assertThat(ids).containsExactly("nodes/kubelet/w1", "cluster/verify");
      }
    }
  }

  @Test
  void aChangeOfKubeletsSettingsThatBrokeOffIsFinished() {
    List<FakeHost> hosts = hosts(List.of());
    hosts.get(0).files.put(HostPaths.KUBELET_BEFORE, "x");
    assertThat(ids(plan(SPEC, hosts))).containsExactly("nodes/kubelet/m1", "cluster/verify");
  }

  @Test
  void kubeletsRestartOnceTheirHostsHaveTheFilesThatTheirSettingsComeFrom() {
    ClusterSpec spec =
        Fixture.spec(
            SPEC.nodes(),
            new ComponentSettings(
                Map.of("resolvConf", "/etc/resolv.own"),
                Map.of(),
                ComponentSettings.ContainerdSettings.NONE));
    Plan<Action> plan = plan(spec, hosts(List.of()));
    for (String node : List.of("m1", "w1")) {
      assertThat(waits(plan, "nodes/kubelet/" + node, "hosts/configure/" + node)).as(node).isTrue();
    }
  }

  @Test
  void noTwoMastersInUseWriteArtifactsAtTheSameTime() {
    Plan<Action> plan = plan(SPEC, hosts(List.of("m1", "m2", "m3", "w1", "w2")));
    assertThat(waits(plan, "hosts/deliver/m2", "hosts/images/m1")).isTrue();
    assertThat(waits(plan, "hosts/deliver/m3", "hosts/images/m2")).isTrue();
    assertThat(step(plan, "hosts/deliver/w1").after()).isEmpty();
    assertThat(step(plan, "hosts/deliver/w2").after()).isEmpty();
  }

  @Test
  void binariesThatWaitAreVerifiedWithoutATurn() {
    List<FakeHost> hosts = hosts(List.of("m1", "m2", "m3"));
    hosts.get(1).files.put(HostPaths.ARTIFACTS + "/" + "a".repeat(64), "a".repeat(64));
    hosts.get(1).artifacts.add("e".repeat(64));
    Plan<Action> plan = plan(SPEC, hosts);
    assertThat(step(plan, "hosts/deliver/m2").after()).isEmpty();
    assertThat(waits(plan, "hosts/deliver/m3", "hosts/images/m1")).isTrue();
  }

  @Test
  void nothingStopsBeforeAllHostsHaveWhatTheyNeed() {
    Plan<Action> plan = plan(SPEC, hosts(List.of("m1", "m2", "m3", "w1")));
    assertThat(waits(plan, "masters/upgrade/m2", "hosts/deliver/w1")).isTrue();
    assertThat(waits(plan, "masters/upgrade/m2", "hosts/images/m1")).isTrue();
    assertThat(((DeliveryAction.Deliver) step(plan, "hosts/deliver/m1").action()).binariesWait())
        .isTrue();
    assertThat(((UpgradeAction.UpgradeMaster) step(plan, "masters/upgrade/m1").action()).binaries())
        .extracting(artifact -> artifact.name())
        .containsExactly("kubeadm");
    // the description says which version the cluster has: it is stored last
    assertThat(upgrades(plan)).doesNotContain("workers/upgrade/w2");
  }

  @Test
  void whatWaitsOnAHostIsNotPlannedToBeSent() {
    List<FakeHost> hosts = hosts(List.of("m1"));
    hosts.getFirst().files.put(HostPaths.ARTIFACTS + "/" + "a".repeat(64), "a".repeat(64));
    assertThat(step(plan(SPEC, hosts), "hosts/deliver/m1").what()).startsWith("send 1 ");
    hosts.getFirst().files.put(HostPaths.ARTIFACTS + "/" + "e".repeat(64), "e".repeat(64));
    assertThat(step(plan(SPEC, hosts), "hosts/deliver/m1").what()).startsWith("verify 2 ");
  }

  @Test
  void goesOnWithWhatAnEarlierRunDidNotEnd() {
    List<FakeHost> hosts = hosts(List.of("w3"));
    hosts.get(1).traces.add("/var/lib/mainstay/upgrade");
    assertThat(upgrades(plan(SPEC, hosts)))
        .containsExactly("masters/upgrade/m2", "workers/upgrade/w3");
    assertThat(upgrades(plan(SPEC, hosts(List.of())))).isEmpty();
  }

  @Test
  void refusesWhileAMasterCannotBeReached() {
    Map<NodeName, HostFacts> seen = new HashMap<>();
    hosts(List.of("m1", "w1")).forEach(host -> seen.put(host.node.name(), host.facts()));
    seen.remove(new NodeName("m2"));
    ClusterFacts facts =
        new ClusterFacts(
            seen,
            Map.of(
                new NodeName("m2"),
                new Failure.Unreachable(FakeError.HOST_DOWN, "m2 is off", "", true)),
            Optional.of(Fixture.api(SPEC, bundle)));
    assertThatThrownBy(() -> Plans.of(SPEC, facts, bundle))
        .isInstanceOf(Failure.Refused.class)
        .hasMessageContaining("cannot reach m2");
  }

  @Test
  void anOldWorkerHoldsNothingUpWhileAMasterIsAway() {
    Map<NodeName, HostFacts> seen = new HashMap<>();
    hosts(List.of("w1")).forEach(host -> seen.put(host.node.name(), host.facts()));
    seen.remove(new NodeName("m3"));
    ClusterFacts facts =
        new ClusterFacts(
            seen,
            Map.of(
                new NodeName("m3"),
                new Failure.Unreachable(FakeError.HOST_DOWN, "m3 is off", "", true)),
            Optional.of(Fixture.api(SPEC, bundle)));
    assertThat(ids(Plans.of(SPEC, facts, bundle))).contains("workers/upgrade/w1");
    // but not while that master has the old version
    ClusterSpec next = SPEC.with(KubernetesVersion.parse("1.36.4").orElseThrow());
    assertThatThrownBy(() -> Plans.of(next, facts, bundle))
        .isInstanceOf(Failure.Refused.class)
        .hasMessageContaining("cannot reach m3");
  }

  @Test
  void aMasterThatTakesPodsIsEmptiedLikeAWorker() {
    List<FakeHost> hosts = hosts(List.of("m1", "m2", "m3"));
    assertThat(step(plan(SPEC, hosts), "masters/upgrade/m2").what())
        .doesNotContain("drain the node");
    ClusterApi untainted = untainted(Fixture.api(SPEC, bundle));
    assertThat(emptiesM2(hosts, untainted)).isTrue();
    // its owner cordoned it, or an earlier run: the pods are there still
    assertThat(emptiesM2(hosts, cordoned(untainted, "m2", false))).isTrue();
  }

  @Test
  void aWorkerKeepsItsPodsWhereNoOtherNodeTakesThem() {
    List<HostFacts> hosts = hosts(List.of("w1")).stream().map(FakeHost::facts).toList();
    ClusterApi api = Fixture.api(SPEC, bundle);
    assertThat(emptiesW1(hosts, api)).isTrue();
    assertThat(emptiesW1(hosts, cordoned(api, "w[234]", false))).isFalse();
    // all of a pool: its pods are at home on each
    assertThat(emptiesW1(hosts, tainted(api, "w[1234]", "pool=db:NoSchedule"))).isTrue();
    // a run that broke off had begun to empty them, and they take pods again
    assertThat(emptiesW1(hosts, cordoned(api, "w[234]", true))).isTrue();
  }

  private boolean emptiesW1(List<HostFacts> hosts, ClusterApi api) {
    return step(
            Plans.of(SPEC, Fixture.facts(hosts, Optional.of(api)), bundle), "workers/upgrade/w1")
        .what()
        .contains("drain the node");
  }

  /** The same, where the nodes with such names take no pods. */
  private static ClusterApi cordoned(ClusterApi api, String names, boolean byUs) {
    return marked(api, names, byUs, "node.kubernetes.io/unschedulable:NoSchedule");
  }

  private static ClusterApi tainted(ClusterApi api, String names, String taint) {
    return marked(api, names, false, taint);
  }

  private static ClusterApi marked(ClusterApi api, String names, boolean drained, String taint) {
    return Fixture.withNodes(
        api,
        api.nodes().stream()
            .map(node ->
                !node.name().matches(names + "[.].*")
                    ? node
                    : Samples.kubeNode(
                        node.name(),
                        node.ready(),
                        node.kubelet(),
                        node.internalIp(),
                        node.machineId(),
                        node.flannelIp(),
                        drained,
                        new NodeMarks(Map.of(), Map.of(), Optional.of(List.of(taint)))))
            .toList());
  }

  /** The same, where masters take pods. */
  private static ClusterApi untainted(ClusterApi api) {
    return Fixture.withNodes(
        api, api.nodes().stream().map(node -> Fixture.bare(node, node.drained())).toList());
  }

  private boolean emptiesM2(List<FakeHost> hosts, ClusterApi api) {
    ClusterFacts facts =
        Fixture.facts(hosts.stream().map(FakeHost::facts).toList(), Optional.of(api));
    return step(Plans.of(SPEC, facts, bundle), "masters/upgrade/m2")
        .what()
        .contains("drain the node");
  }

  @Test
  void theOtherTwoDoNotRestartWhileAMasterIsReplaced() {
    List<FakeHost> hosts = hosts(List.of("m1", "m2", "m3"));
    ClusterFacts seen =
        Fixture.facts(
            hosts.stream().map(FakeHost::facts).toList(), Optional.of(Fixture.api(SPEC, bundle)));
    NodeSpec m3 = SPEC.masters().get(2);
    Map<NodeName, HostFacts> left = new HashMap<>(seen.hosts());
    left.computeIfPresent(m3.name(), (_, host) -> host.unfinished());
    NodeRemoval rebuilt =
        new NodeRemoval(
            m3,
            NodeRemoval.Cause.REBUILT,
            seen.host(m3.name()),
            Optional.empty(),
            true,
            Set.of("3"));
    assertThatThrownBy(() -> Plans.of(SPEC, seen.leaving(left, List.of(rebuilt)), bundle))
        .isInstanceOf(Failure.Refused.class)
        .hasMessageStartingWith("m3 is being replaced, so etcd would lose its quorum");
  }

  @Test
  void settingsOfAnUpgradeThatWasGivenUpAreTakenBack() {
    ClusterApi api = Fixture.api(SPEC, bundle);
    List<FakeHost> hosts = hosts(List.of());
    assertThat(ids(plan(SPEC, hosts))).isEmpty();
    for (Stored told :
        List.of(
            new Stored("other", "", ""), new Stored("", "other", ""), new Stored("", "", "x"))) {
      ClusterApi stored =
          Samples.clusterApi(
              api.nodes(),
              api.workloads(),
              api.members(),
              api.endpoints(),
              api.description(),
              told,
              api.dns(),
              Set.of(),
              0,
              Set.of(),
              false,
              Map.of());
      ClusterFacts facts =
          Fixture.facts(hosts.stream().map(FakeHost::facts).toList(), Optional.of(stored));
      assertThat(ids(Plans.of(SPEC, facts, bundle)))
          .contains(
              told.kubeProxy().isEmpty()
                  ? "cluster/settings/kubeadm-config"
                  : "cluster/addons/kube-proxy");
    }
  }

  @Test
  void theOldVersionKeepsTheSettingsThatItKnows() {
    ClusterSpec next =
        Fixture.spec(
            SPEC.nodes(),
            new ComponentSettings(
                Map.of(),
                Map.of("feature-gates", "OnlyNew=true"),
                ComponentSettings.ContainerdSettings.NONE));
    List<FakeHost> hosts = hosts(List.of("m1", "m2", "m3"));
    for (FakeHost host : hosts.subList(0, 3)) {
      host.manifests.put("kube-apiserver", StaticPodTest.APISERVER);
    }
    hosts.getFirst().etcdSeesOtherHosts = true; // its etcd has to restart before
    assertThat(((RestartMaster) step(plan(next, hosts), "masters/amend/m1").action()).manifests())
        .noneMatch(file -> file.content().contains("OnlyNew"));
  }

  @Test
  void theSnapshotIsOfAMasterThatServes() {
    List<FakeHost> hosts = hosts(List.of("m1", "m2"));
    hosts.getFirst().ready = false;
    assertThat(ids(plan(SPEC, hosts)))
        .contains("masters/upgrade/snapshot/m2")
        .doesNotContain("masters/upgrade/snapshot/m1");
  }

  @Test
  void aNodeTakesPodsAgainBeforeItIsEmptiedOnceMore() {
    List<FakeHost> hosts = hosts(List.of());
    hosts.getLast().kubelet = "v1.35.4";
    hosts.getLast().traces.add(HostFacts.Traces.RETIRED);
    assertThat(waits(plan(SPEC, hosts), "workers/upgrade/w4", "nodes/return/w4")).isTrue();
  }

  @Test
  void asManyWorkersAtOnceAsMayBeAwayButTheFirstAlone() {
    ClusterSpec spec = Fixture.spec(1, 20);
    List<FakeHost> hosts = new ArrayList<>();
    for (NodeSpec node : spec.nodes()) {
      FakeHost host = FakeHost.of(spec, node.name().value()).at(Stage.PROVISIONED, spec, bundle);
      host.kubelet = node.isMaster() ? "v1.36.3" : "v1.36.1";
      hosts.add(host);
    }
    Plan<Action> plan =
        Plans.of(
            spec,
            Fixture.facts(
                hosts.stream().map(FakeHost::facts).toList(),
                Optional.of(Fixture.api(spec, bundle))),
            bundle);
    assertThat(step(plan, "workers/upgrade/w2").after()).containsExactly("workers/upgrade/w1");
    assertThat(step(plan, "workers/upgrade/w3").after()).containsExactly("workers/upgrade/w1");
    assertThat(step(plan, "workers/upgrade/w4").after()).containsExactly("workers/upgrade/w2");
    assertThat(step(plan, "workers/upgrade/w20").after()).containsExactly("workers/upgrade/w18");
  }

  @Test
  void changedSettingsOfKubeletReachEveryNode() {
    Plan<Action> plan = plan(MORE_PODS, hosts(List.of()));
    assertThat(ids(plan))
        .contains("nodes/kubelet/m1", "nodes/kubelet/w4", "cluster/settings/kubeadm-config");
    assertThat(waits(plan, "nodes/kubelet/m2", "nodes/kubelet/m1")).isTrue();
    assertThat(waits(plan, "nodes/kubelet/w1", "nodes/kubelet/m3")).isTrue();
    assertThat(waits(plan, "cluster/settings/kubeadm-config", "nodes/kubelet/w4")).isTrue();
    assertThat(waits(plan, "cluster/addons/description", "nodes/kubelet/w4")).isTrue();
  }

  @Test
  void aMasterThatIsUpgradedAloneMayGrowInTheSameRun() {
    ClusterSpec alone = Fixture.spec(1, 0);
    FakeHost m1 = FakeHost.of(SPEC, "m1").at(Stage.PROVISIONED, SPEC, bundle);
    m1.kubelet = "v1.35.4";
    Plan<Action> plan =
        Plans.of(
            SPEC,
            Fixture.facts(
                List.of(
                    m1.facts(), FakeHost.of(SPEC, "m2").facts(), FakeHost.of(SPEC, "m3").facts()),
                Optional.of(Fixture.api(alone, bundle))),
            bundle);
    assertThat(step(plan, "masters/upgrade/m1").what())
        .endsWith("the API is unavailable during this step; then upgrade CoreDNS and kube-proxy");
    assertThat(waits(plan, "masters/snapshot/m1", "masters/upgrade/m1")).isTrue();
    assertThat(waits(plan, "masters/join/m2", "masters/snapshot/m1")).isTrue();
  }

  @Test
  void nodesThatJoinWaitForWhatChangesOnThoseInUse() {
    List<FakeHost> hosts = hosts(List.of("m1", "m3"));
    hosts.set(1, FakeHost.of(SPEC, "m2"));
    hosts.set(3, FakeHost.of(SPEC, "w1"));
    Plan<Action> plan = plan(MORE_PODS, hosts);
    assertThat(waits(plan, "masters/join/m2", "masters/upgrade/m1")).isTrue();
    assertThat(waits(plan, "masters/join/m2", "cluster/settings/kubeadm-config")).isTrue();
    assertThat(waits(plan, "workers/join/w1", "masters/upgrade/m1")).isTrue();
    assertThat(waits(plan, "workers/join/w1", "cluster/settings/kubeadm-config")).isTrue();
  }

  @Test
  void aWorkerWhosePodsStayKeepsNobodyFromJoining() {
    List<FakeHost> hosts = hosts(List.of("m1", "m2", "m3", "w1"));
    hosts.set(4, FakeHost.of(SPEC, "w2"));
    Plan<Action> plan = plan(SPEC, hosts);
    assertThat(waits(plan, "workers/join/w2", "masters/upgrade/m1")).isTrue();
    assertThat(waits(plan, "workers/join/w2", "workers/upgrade/w1")).isFalse();
  }

  @Test
  void aReplacedMasterJoinsBeforeAnotherOneRestarts() {
    List<FakeHost> hosts = hosts(List.of("m2"));
    hosts.set(2, FakeHost.of(SPEC, "m3"));
    Plan<Action> plan = plan(SPEC, hosts);
    assertThat(waits(plan, "masters/upgrade/m2", "masters/join/m3/finish")).isTrue();
    // nobody has the version of the new machine yet
    hosts.set(0, hosts(List.of("m1")).getFirst());
    assertThat(waits(plan(SPEC, hosts), "masters/join/m3", "masters/upgrade/m2")).isTrue();
  }

  @Test
  void kubeadmKnowsTheFilesFlagsBeforeItMakesTheNewStaticPods() {
    ClusterSpec spec =
        Fixture.spec(
            SPEC.nodes(),
            new ComponentSettings(
                Map.of(), Map.of("v", "4"), ComponentSettings.ContainerdSettings.NONE));
    Plan<Action> plan = plan(spec, hosts(List.of("m1", "m2", "m3")));
    assertThat(waits(plan, "masters/upgrade/m2", "masters/upgrade/settings")).isTrue();
    assertThat(ids(plan(SPEC, hosts(List.of("m3")))))
        .as("one that was taken back after an upgrade with it broke off")
        .contains("masters/upgrade/settings");
    assertThat(ids(plan(spec, hosts(List.of("w1"))))).doesNotContain("masters/upgrade/settings");
  }

  @Test
  void anUpgradeBringsTheSettingsOfKubelet() {
    assertThat(ids(plan(MORE_PODS, hosts(List.of("m1")))))
        .contains("masters/upgrade/m1", "nodes/kubelet/m2")
        .doesNotContain("nodes/kubelet/m1");
  }

  /** As one of the first release that was off when they changed. */
  @Test
  void aNodeThatWasNeverToldItsSettingsGetsThem() {
    List<FakeHost> hosts = hosts(List.of());
    hosts.forEach(host ->
        host.files.put(
            HostPaths.KUBELET_SETTINGS,
            KubeletSettings.file(MORE_PODS, new NodeName("m1")).sha256()));
    hosts.getLast().files.remove(HostPaths.KUBELET_SETTINGS);
    ClusterFacts facts =
        Fixture.facts(
            hosts.stream().map(FakeHost::facts).toList(),
            Optional.of(Fixture.api(MORE_PODS, bundle)));
    assertThat(ids(Plans.of(MORE_PODS, facts, bundle)))
        .containsExactly("nodes/kubelet/w4", "cluster/verify");
  }

  @Test
  void aFileThatWasPutBackReachesTheNodesThatWereToldOtherwise() {
    List<FakeHost> hosts = hosts(List.of());
    hosts.getFirst().files.put(HostPaths.KUBELET_SETTINGS, "0".repeat(64));
    assertThat(ids(plan(SPEC, hosts)))
        .contains("nodes/kubelet/m1")
        .doesNotContain("nodes/kubelet/m2");
    hosts
        .getFirst()
        .files
        .put(HostPaths.KUBELET_SETTINGS, KubeletSettings.file(SPEC, new NodeName("m1")).sha256());
    assertThat(plan(SPEC, hosts).isEmpty()).isTrue();
  }

  /** As after a restore of the snapshot that the upgrade kept. */
  @Test
  void aClusterThatIsOlderThanItsNodesGetsTheirVersion() {
    ClusterSpec before = SPEC.with(KubernetesVersion.parse("1.35.4").orElseThrow());
    Plan<Action> plan =
        Plans.of(
            SPEC,
            Fixture.facts(
                hosts(List.of()).stream().map(FakeHost::facts).toList(),
                Optional.of(Fixture.api(before, bundle))),
            bundle);
    assertThat(step(plan, "cluster/settings/kubeadm-config").action())
        .isEqualTo(new UploadConfig(UploadConfig.Settings.NODES, List.of("coredns", "kube-proxy")));
  }

  @Test
  void theClusterGetsItsVersionThoughAWorkerIsStillOld() {
    ClusterSpec before = SPEC.with(KubernetesVersion.parse("1.35.4").orElseThrow());
    Plan<Action> plan =
        Plans.of(
            SPEC,
            Fixture.facts(
                hosts(List.of("w2")).stream().map(FakeHost::facts).toList(),
                Optional.of(Fixture.api(before, bundle))),
            bundle);
    assertThat(ids(plan)).contains("workers/upgrade/w2", "cluster/settings/kubeadm-config");
  }

  @Test
  void theOnlyWorkerIsEmptiedWhereAMasterTakesItsPods() {
    ClusterSpec small = Fixture.spec(1, 1);
    FakeHost m1 = FakeHost.of(small, "m1").at(Stage.PROVISIONED, small, bundle);
    FakeHost w1 = FakeHost.of(small, "w1").at(Stage.PROVISIONED, small, bundle);
    w1.kubelet = "v1.36.1";
    List<HostFacts> hosts = List.of(m1.facts(), w1.facts());
    ClusterApi api = Fixture.api(small, bundle);
    Plan<Action> stays = Plans.of(small, Fixture.facts(hosts, Optional.of(api)), bundle);
    assertThat(step(stays, "workers/upgrade/w1").what()).doesNotContain("drain the node");
    Plan<Action> leaves =
        Plans.of(small, Fixture.facts(hosts, Optional.of(untainted(api))), bundle);
    assertThat(step(leaves, "workers/upgrade/w1").what()).contains("drain the node");
    // and CoreDNS goes back to it
    assertThat(waits(leaves, "cluster/addons/dns-spread", "workers/upgrade/w1")).isTrue();
  }
}
