package dev.mainstay.features.autopilot.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.checks.pods.RepairReason;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.Groups;
import dev.mainstay.cluster.fixture.Plans;
import dev.mainstay.cluster.fixture.Samples;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.NodeRemoval;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.cluster.steps.VerifyCluster;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Reason;
import dev.mainstay.engine.Step;
import dev.mainstay.features.autopilot.run.MaintenanceGates;
import dev.mainstay.features.volumes.VolumeReason;
import dev.mainstay.model.Address;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Role;
import dev.mainstay.model.autopilot.Change;
import dev.mainstay.model.autopilot.Window;
import dev.mainstay.model.failover.FailoverSpec;
import dev.mainstay.model.file.FailoverKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class StepPolicyTest {
  private static final ClusterSpec APPLIED =
      Fixture.spec(3, 3).withSpares(List.of(Fixture.node("s1", Role.WORKER, "10.77.0.31")));
  private static final Change MOVE =
      Change.move(Fixture.node(APPLIED, "m2"), new Address("10.77.0.99"));
  private static final Change UPGRADE =
      Change.upgrade(APPLIED.kubernetes(), new KubernetesVersion(1, 36, 8));

  @TempDir Path folder = Path.of("");

  private Plan<Action> plan(ClusterSpec wanted) {
    Bundle bundle = Fixture.bundle(folder);
    List<HostFacts> hosts =
        wanted.nodes().stream()
            .map(node ->
                APPLIED
                    .node(node.name())
                    .map(old -> new FakeHost(old).at(Stage.PROVISIONED, APPLIED, bundle))
                    .orElseGet(() -> new FakeHost(node))
                    .facts())
            .toList();
    return Plans.of(
        wanted, Fixture.facts(hosts, Optional.of(Fixture.api(APPLIED, bundle))), bundle);
  }

  @Test
  void eachChangeAllowsItsOwnPlanAndNoOther() {
    List<Change> changes =
        List.of(MOVE, UPGRADE, Change.replace(Fixture.node(APPLIED, "w1"), new NodeName("s1")));
    for (Change planned : changes) {
      ClusterSpec wanted = Change.apply(List.of(planned), APPLIED);
      Plan<Action> plan = plan(wanted);
      assertThat(new StepPolicy(wanted, List.of(planned)).check(plan)).isEqualTo(plan);
      StepPolicy others =
          new StepPolicy(wanted, changes.stream().filter(other -> !other.equals(planned)).toList());
      assertThatThrownBy(() -> others.check(plan)).hasMessageContaining("need a person");
    }
  }

  @Test
  void aMoveDuringAnUpgradeUpgradesNothingAndKeepsItsOrder() {
    ClusterSpec wanted = Change.apply(List.of(UPGRADE, MOVE), APPLIED);
    Plan<Action> plan = new StepPolicy(wanted, List.of(UPGRADE, MOVE)).withoutUpgrade(plan(wanted));
    assertThat(Plans.ids(plan))
        .noneMatch(id -> id.contains("upgrade") || id.endsWith("description"));
    assertThat(Plans.waits(plan, "cluster/verify", "masters/amend/m2")).isTrue();
  }

  @Test
  void aRepairOfThePodNetworkIsLeftOutAndBlocksNothing() {
    isLeftOut(
        Steps.onCluster(
            "network/flannel",
            RepairReason.POD_NETWORK_DAMAGED,
            "restart flannel",
            Set.of(),
            new Action.Verify()));
  }

  @Test
  void thePolicyControllerOfANewerMainstayIsLeftOutAndBlocksNothing() {
    isLeftOut(
        Steps.onCluster(
            "cluster/policies/install",
            StepReason.POLICIES_DIFFER,
            "update the controller",
            Set.of(),
            new Action.Verify()));
  }

  private static void isLeftOut(Step<Action> repair) {
    Plan<Action> plan =
        new Plan<>(
            List.of(
                new Phase<>(
                    "network",
                    "",
                    List.of(
                        repair,
                        VerifyCluster.step(StepReason.CLUSTER_CHANGED, Set.of(repair.id()))))));

    assertThat(Plans.ids(new StepPolicy(APPLIED, List.of()).check(plan)))
        .containsExactly(VerifyCluster.ID);
  }

  @Test
  void aMoveBringsNoOtherSettings() {
    ClusterSpec wanted =
        Change.apply(
            List.of(MOVE), APPLIED.with(Fixture.withScheduler(Map.of("v", "4")).settings()));
    assertThatThrownBy(() -> new StepPolicy(wanted, List.of(MOVE)).check(plan(wanted)))
        .hasMessageContaining("cluster/settings");
  }

  @Test
  void aFenceScriptThatTheMastersDoNotHaveIsNotInstalled() throws IOException {
    FailoverSpec.Fence fence =
        Samples.fence(Files.writeString(folder.resolve("fence.sh"), "true"), Map.of());
    ClusterSpec wanted =
        APPLIED.with(
            FailoverKeys.FAILOVER,
            Samples.failoverSpec(Optional.of(true), Duration.ofSeconds(30), Optional.of(fence)));
    assertThatThrownBy(() -> new StepPolicy(wanted, List.of(UPGRADE)).check(plan(wanted)))
        .hasMessageContaining("fence/script");
  }

  @Test
  void anUpgradeTakesABackupAndThenChecksTheWindowBeforeEachNode() {
    Plan<Action> plan =
        new MaintenanceGates(Window.parse("01:00-02:00 UTC").orElseThrow(), _ -> {}, () -> false)
            .addTo(plan(Change.apply(List.of(UPGRADE), APPLIED)));
    List<String> nodes =
        plan.steps().stream().filter(MaintenanceGates::guards).map(Step::id).toList();
    assertThat(nodes).hasSize(6);
    String previous = "masters/upgrade/snapshot/m1";
    for (String node : nodes) {
      assertThat(Plans.waits(plan, node + "/window", previous)).isTrue();
      assertThat(Plans.waits(plan, node, node + "/window")).isTrue();
      previous = node;
    }
  }

  /**
   * The real plan for replacing {@code dead}, in a cluster in which only {@code upgraded} have the
   * new version.
   */
  private Plan<Action> replacement(
      ClusterSpec applied, List<Change> changes, List<String> dead, Predicate<String> upgraded) {
    Bundle bundle = Fixture.bundle(folder);
    ClusterSpec wanted = Change.apply(changes, applied);
    Map<NodeName, HostFacts> hosts = new HashMap<>();
    for (NodeSpec node : wanted.nodes()) {
      FakeHost host = new FakeHost(node);
      if (applied.node(node.name()).isPresent()) {
        host.at(Stage.PROVISIONED, applied, bundle);
        host.kubelet = upgraded.test(node.name().value()) ? host.kubelet : "v1.36.1";
      }
      hosts.put(node.name(), host.facts());
    }
    ClusterApi api = Fixture.api(applied, bundle);
    List<ClusterApi.Member> members =
        api.members().stream()
            .map(member ->
                new ClusterApi.Member(
                    member.id(),
                    member.name(),
                    List.of("https://" + member.name() + ":2380"),
                    false,
                    !dead.contains(member.name().substring(0, 2)),
                    false))
            .toList();
    List<NodeRemoval> removals =
        dead.stream()
            .map(name ->
                new NodeRemoval(
                    Fixture.node(applied, name),
                    NodeRemoval.Cause.REMOVED,
                    Optional.empty(),
                    Optional.empty(),
                    false,
                    Set.of(name.substring(1))))
            .toList();
    return Plans.of(
        wanted,
        Fixture.facts(List.copyOf(hosts.values()), Optional.of(Fixture.withMembers(api, members)))
            .leaving(hosts, removals),
        bundle);
  }

  @ParameterizedTest
  @ValueSource(strings = {"m3", "m1 m3", "m1 m2 m3"})
  void aMasterIsReplacedDuringAnUpgradeWithoutRestartingAnother(String upgraded) {
    List<Change> changes =
        List.of(
            Change.upgrade(new KubernetesVersion(1, 36, 1), APPLIED.kubernetes()),
            Change.replace(Fixture.node(APPLIED, "m3"), new NodeName("s1")));
    StepPolicy policy = new StepPolicy(Change.apply(changes, APPLIED), changes);
    Plan<Action> plan =
        policy.check(
            policy.withoutUpgrade(
                replacement(APPLIED, changes, List.of("m3"), upgraded::contains)));
    assertThat(Plans.ids(plan))
        .contains("hosts/deliver/s1", "hosts/images/s1")
        .noneMatch(id -> id.contains("upgrade"));
    assertThat(Plans.waits(plan, "masters/join/s1", "cluster/settings/join-version")).isTrue();
    assertThat(Plans.waits(plan, "masters/join/s1", "masters/remove/m3")).isTrue();
  }

  @Test
  void twoDeadMastersLeaveEtcdBeforeASpareJoins() {
    ClusterSpec applied =
        Fixture.spec(5, 1)
            .withSpares(
                List.of(
                    Fixture.node("s1", Role.WORKER, "10.77.0.31"),
                    Fixture.node("s2", Role.WORKER, "10.77.0.32")));
    List<Change> changes =
        List.of(
            Change.replace(Fixture.node(applied, "m2"), new NodeName("s1")),
            Change.replace(Fixture.node(applied, "m4"), new NodeName("s2")));
    Plan<Action> plan =
        new StepPolicy(Change.apply(changes, applied), changes)
            .check(replacement(applied, changes, List.of("m2", "m4"), _ -> true));
    assertThat(Plans.ids(plan)).contains("masters/join/s2");
    assertThat(List.of("m2", "m4"))
        .allMatch(dead -> Plans.waits(plan, "masters/join/s1", "masters/remove/" + dead));
  }

  @Test
  void aRemovalAllowsOnlyItsOwnNodeAndAHalfScaledNodeHoldsUpNothing() {
    ClusterSpec spec =
        Groups.spec("", "masters: 1\nworkers: {app: {count: {max: 9}}, db: {count: 1}}");
    Function<Map<String, Reason>, Plan<Action>> plan =
        reasons ->
            new Plan<>(
                List.of(
                    new Phase<>(
                        "nodes",
                        "",
                        reasons.entrySet().stream()
                            .map(one ->
                                new Step<Action>(
                                    one.getKey(),
                                    one.getKey(),
                                    one.getValue(),
                                    "",
                                    Disruption.NODE,
                                    Set.of(),
                                    new Action.Verify()))
                            .toList())));
    StepPolicy policy =
        new StepPolicy(spec, List.of(new Change(Change.Kind.SHRINK, "app1", "", "")));
    assertThat(
            Plans.ids(
                policy.check(
                    plan.apply(
                        Map.of(
                            "app1",
                            StepReason.NODE_UNWANTED,
                            "app2",
                            StepReason.NODE_UNWANTED,
                            "app3",
                            StepReason.JOIN_UNFINISHED)))))
        .containsExactly("app1");
    for (Map<String, Reason> other :
        List.<Map<String, Reason>>of(
            Map.of("db1", StepReason.NODE_UNWANTED),
            Map.of("app1", VolumeReason.VOLUME_ON_LEAVING_NODE))) {
      assertThatThrownBy(() -> policy.check(plan.apply(other)))
          .hasMessageContaining("need a person");
    }
  }
}
