package dev.mainstay.cluster.ingress;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.autopilot.AutopilotFeature;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.Groups;
import dev.mainstay.cluster.fixture.Plans;
import dev.mainstay.cluster.hosts.Stage;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.providers.LoadBalancer;
import dev.mainstay.cluster.servers.OwnServers;
import dev.mainstay.cluster.servers.Prices;
import dev.mainstay.cluster.servers.ProviderTypes;
import dev.mainstay.cluster.servers.ServerSteps;
import dev.mainstay.cluster.servers.removal.ServerRemovalFeature;
import dev.mainstay.engine.Plan;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.autopilot.Change;
import dev.mainstay.model.provider.NodeGroups;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** w1 is a target of the load balancer, w2 is not, and w3 has not joined yet. */
final class AddTargetTest {
  private static final String JOINING = "w3";

  private final Bundle bundle;

  AddTargetTest(@TempDir Path directory) {
    bundle = Fixture.bundle(directory);
  }

  private static ClusterSpec cluster(String expose) {
    ClusterSpec spec =
        Groups.spec("", "masters: 1\nworkers: 3\naddons: {ingress: {expose: " + expose + "}}");
    List<String> address = List.of("10.77.0.250");
    return spec.withNodes(
            spec.nodes().stream()
                .map(node ->
                    NodeGroups.groupOf(spec, node.name())
                        .orElseThrow()
                        .node(node.name(), "id-" + node.name())
                        .at(node.address(), node.ssh()))
                .toList())
        .with(
            LoadBalancer.KEY,
            Optional.of(
                new LoadBalancer(
                    "1", Optional.empty(), address, address, Map.of("id-w1", "unhealthy"), true)));
  }

  private static ClusterSpec applying(ClusterSpec spec) {
    ServerSteps steps =
        new ServerSteps(new OwnServers(ProviderTypes.of(spec), spec, "i"), new Prices(List.of()));
    return spec.with(
        ServerRemovalFeature.PERMIT,
        Optional.of(
            new ServerRemovalFeature.Permit(
                steps,
                List.of(),
                Set.of(),
                node -> {
                  throw new AssertionError(node);
                },
                Optional.empty())));
  }

  private Plan<Action> plan(ClusterSpec spec) {
    ClusterSpec before =
        spec.withNodes(
            spec.nodes().stream().filter(node -> !node.name().value().equals(JOINING)).toList());
    return Plans.of(
        spec,
        Fixture.facts(
            spec.nodes().stream()
                .map(node -> node.name().value())
                .map(name ->
                    name.equals(JOINING)
                        ? FakeHost.of(spec, name)
                        : FakeHost.of(spec, name).at(Stage.PROVISIONED, spec, bundle))
                .map(FakeHost::facts)
                .toList(),
            Optional.of(Fixture.api(before, bundle))),
        bundle);
  }

  private List<String> added(ClusterSpec spec) {
    return plan(spec).steps().stream()
        .filter(step -> step.action() instanceof AddTarget)
        .map(step -> step.node())
        .toList();
  }

  @Test
  void anApplyAddsTheMissingTargetsAfterTheirJoin() {
    ClusterSpec spec = applying(cluster("provider"));
    assertThat(added(spec)).containsExactly("w2", JOINING);
    assertThat(Plans.waits(plan(spec), AddTarget.PHASE + "/w3", "workers/join/w3")).isTrue();
  }

  @Test
  void theFirstTargetsOfAnIncompleteLoadBalancerDoNotWaitForTraefik() {
    ClusterSpec spec = applying(cluster("provider"));
    LoadBalancer empty =
        new LoadBalancer("1", Optional.empty(), List.of(), List.of(), Map.of(), false);
    AddTarget waiting = (AddTarget) Plans.step(plan(spec), AddTarget.PHASE + "/w2").action();
    assertThat(waiting.isFirst()).isFalse();
    assertThat(
            Plans.step(
                    plan(spec.with(LoadBalancer.KEY, Optional.of(empty))), AddTarget.PHASE + "/w2")
                .action())
        .isEqualTo(new AddTarget(waiting.node(), true));
  }

  @Test
  void autopilotAddsOnlyItsOwnSpare() {
    ClusterSpec spec = cluster("provider");
    Change replacement = Change.replace(spec.workers().getFirst(), new NodeName(JOINING));
    assertThat(added(spec.with(AutopilotFeature.OWN_CHANGES, Optional.of(List.of(replacement)))))
        .containsExactly(JOINING);
  }

  @Test
  void otherCommandsAndAnUnusedLoadBalancerGetNoTargets() {
    assertThat(added(cluster("provider"))).isEmpty();
    assertThat(added(applying(cluster("nodes")))).isEmpty();
  }
}
