package dev.mainstay.cluster.nodes.remove;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.facts.NodeIdentity;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.fixture.FakeError;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.Plans;
import dev.mainstay.cluster.fixture.Samples;
import dev.mainstay.cluster.hosts.files.ConfigureHost;
import dev.mainstay.cluster.hosts.preflight.Preflight;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.steps.NodeScript;
import dev.mainstay.engine.Plan;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeMarks;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Role;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RoleChangesTest {
  private static final ClusterSpec BEFORE = Fixture.spec(3, 2);

  private final Bundle bundle;
  private final Map<String, FakeHost> hosts = new HashMap<>();
  private ClusterApi api;

  RoleChangesTest(@TempDir Path directory) {
    bundle = Fixture.bundle(directory);
    api = Fixture.api(BEFORE, bundle);
    BEFORE
        .nodes()
        .forEach(node ->
            hosts.put(
                node.name().value(), new FakeHost(node).at(Stage.PROVISIONED, BEFORE, bundle)));
  }

  private static ClusterSpec moved(String... names) {
    return BEFORE.withNodes(
        BEFORE.nodes().stream()
            .map(node ->
                List.of(names).contains(node.name().value())
                    ? ExpectedRemovals.as(node.isMaster() ? Role.WORKER : Role.MASTER, node)
                    : node)
            .sorted(Comparator.comparing(node -> !node.isMaster()))
            .toList());
  }

  private ClusterFacts seen(Optional<ClusterApi> answer) {
    return Fixture.facts(hosts.values().stream().map(FakeHost::facts).toList(), answer);
  }

  private Plan<Action> plan(ClusterSpec spec) {
    ClusterFacts seen = seen(Optional.of(api));
    ClusterFacts facts =
        seen.leaving(
            RoleChanges.hostsAfterReset(spec, seen),
            ExpectedRemovals.of(spec, seen, Set.of(), new ArrayList<>()));
    assertThat(Preflight.check(spec, facts)).isEmpty();
    return Plans.of(spec, facts, bundle);
  }

  private static void inSequence(Plan<Action> plan, String steps) {
    String[] ids = steps.split("\\s+", -1);
    for (int i = 1; i < ids.length; i++) {
      assertThat(Plans.waits(plan, ids[i], ids[i - 1])).as(ids[i]).isTrue();
    }
  }

  @Test
  void aPromotedWorkerLeavesBeforeItsHostGetsAnything() {
    inSequence(
        plan(moved("w1")),
        "nodes/drain/w1 nodes/reset/w1 nodes/save-labels/w1 nodes/delete/w1 hosts/deliver/w1"
            + " hosts/configure/w1 hosts/images/w1 masters/join/w1 cluster/addons/saved-labels/w1"
            + " cluster/addons/description");
  }

  @Test
  void aDemotedMasterLeavesTheProxiesAndEtcdBeforeItsReset() {
    Plan<Action> plan = plan(moved("m1"));
    inSequence(
        plan,
        "nodes/drain/m1 hosts/configure/w1 masters/retire/m1 masters/remove/m1 nodes/reset/m1"
            + " nodes/delete/m1 hosts/deliver/m1 workers/join/m1 cluster/addons/description");
    RemovalAction.Reset reset =
        ((RemovalAction.ResetMaster) Plans.step(plan, "nodes/reset/m1").action()).reset();
    ConfigureHost configure = (ConfigureHost) Plans.step(plan, "hosts/configure/m1").action();
    assertThat(configure.hostsBefore()).isEqualTo(HostFile.sha256(reset.hostsText()));
    assertThat(configure.writtenFiles()).map(HostFile::path).contains("/etc/crictl.yaml");
  }

  @Test
  void aSwapChangesOneMemberAtATime() {
    inSequence(plan(moved("m3", "w1")), "masters/remove/m3 masters/join/w1");
  }

  @Test
  void keepsTheLabelsAndTaintsOfTheUserButNotThoseOfTheRole() {
    String role = "node-role.kubernetes.io/control-plane";
    List<ClusterApi.KubeNode> nodes = new ArrayList<>(api.nodes());
    nodes.set(
        0,
        Samples.kubeNode(
            "m1.demo.internal",
            true,
            "v1.36.3",
            "10.77.0.11",
            "id-of-m1",
            "",
            false,
            new NodeMarks(
                Map.of(role, "", "rack", "a"),
                Map.of(),
                Optional.of(List.of(role + ":NoSchedule", "own:NoSchedule")))));
    api = Fixture.withNodes(api, nodes);
    Plan<Action> plan = plan(moved("m1"));
    assertThat(((NodeScript) Plans.step(plan, "nodes/save-labels/m1").action()).arguments())
        .containsExactly("write", "rack=a");
    assertThat(Plans.step(plan, "cluster/addons/labels/m1").what())
        .contains("own:NoSchedule")
        .doesNotContain(role);
  }

  @Test
  void resumesAfterEachStageOfADemotion() {
    ClusterSpec spec = moved("m3");
    api = Fixture.withMembers(api, api.members().subList(0, 2));
    assertThat(Plans.ids(plan(spec)))
        .contains("nodes/reset/m3")
        .doesNotContain("masters/retire/m3", "masters/remove/m3");

    FakeHost host = FakeHost.of(spec, "m3");
    hosts.put("m3", host);
    assertThat(Plans.ids(plan(spec))).doesNotContain("nodes/reset/m3");
    inSequence(plan(spec), "nodes/delete/m3 hosts/configure/m3 workers/join/m3");

    host.at(Stage.PROVISIONED, spec, bundle).files.put("/etc/mainstay/saved-labels", "digest");
    assertThat(Plans.ids(plan(spec)))
        .filteredOn(id -> id.endsWith("/m3"))
        .containsExactly("cluster/addons/saved-labels/m3");
  }

  @Test
  void refusesADemotionThatWouldCostTheQuorum() {
    api = Fixture.unhealthy(api, "m2");
    assertThatThrownBy(() -> plan(moved("m3"))).hasMessageContaining("risking the etcd quorum");
  }

  @Test
  void refusesToExchangeAllMasters() {
    assertThatThrownBy(
            () -> RoleChanges.refuseUnsafe(moved("m1", "m2", "m3", "w1"), seen(Optional.empty())))
        .hasMessageContaining("no master that keeps its role");
  }

  @Test
  void refusesToChangeTheRoleOfAnUnreachableHost() {
    ClusterFacts facts =
        Fixture.without(
            seen(Optional.of(api)),
            Map.of(
                new NodeName("m3"),
                new Failure.Unreachable(FakeError.HOST_DOWN, "down", "", true)));
    assertThatThrownBy(() -> RoleChanges.refuseUnsafe(moved("m3"), facts))
        .hasMessageContaining("its host is unreachable");
  }

  @Test
  void neverResetsANodeOfAnotherClusterWithTheSameName() {
    Objects.requireNonNull(hosts.get("w1")).identity =
        Optional.of(new NodeIdentity("other", "demo", "w1", "worker", "id-of-w1"));
    assertThat(
            ExpectedRemovals.of(moved("w1"), seen(Optional.of(api)), Set.of(), new ArrayList<>()))
        .isEmpty();
  }
}
