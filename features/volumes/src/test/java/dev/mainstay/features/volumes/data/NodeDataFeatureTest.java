package dev.mainstay.features.volumes.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.FakeHosts;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.cluster.nodes.remove.PlanRemovals;
import dev.mainstay.cluster.nodes.remove.RemovalAction;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.NodeRemoval;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NodeDataFeatureTest {
  private static final ClusterSpec BEFORE = Fixture.spec(2, 1);

  private final FakeHosts hosts = new FakeHosts();
  private final Bundle bundle;

  NodeDataFeatureTest(@TempDir Path directory) {
    bundle = Fixture.bundle(directory);
    hosts
        .api
        .list("/.*")
        .list(
            "/api/v1/persistentvolumes",
            """
            {"metadata": {"name": "pv1"}, "spec": {"claimRef": {"namespace": "shop", "name": "data"}, "local": {}, "nodeAffinity": {"required":
             {"nodeSelectorTerms": [{"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": ["w1.demo.internal"]}]}]}}}}
            """)
        .list(
            "/api/v1/namespaces/shop/pods",
            """
            {"metadata": {"namespace": "shop", "name": "db"}, "spec": {"nodeName": "w1.demo.internal", "volumes": [{"persistentVolumeClaim": {"claimName": "data"}}]}}
            """);
  }

  private HostFacts host(String name) {
    return FakeHost.of(BEFORE, name).at(Stage.PROVISIONED, BEFORE, bundle).facts();
  }

  private ClusterState cluster(ClusterSpec spec, NodeRemoval... removals) {
    return new ClusterState(
        spec,
        spec,
        new ClusterFacts(
            spec.nodes().stream()
                .collect(Collectors.toMap(NodeSpec::name, node -> host(node.name().value()))),
            Map.of(),
            Optional.of(Fixture.api(BEFORE, bundle)),
            List.of(removals)));
  }

  private NodeRemoval removal(String name, NodeRemoval.Cause cause) {
    return new NodeRemoval(
        Fixture.node(BEFORE, name),
        cause,
        Optional.of(host(name)),
        Optional.empty(),
        true,
        Set.of());
  }

  private List<Loss> losses(ClusterState cluster, String drained) {
    NodeSpec node = Fixture.node(BEFORE, drained);
    Step<Action> drain =
        Steps.onNode(
            "nodes/drain",
            node,
            StepReason.NODE_UNWANTED,
            "drain",
            Disruption.NODE,
            Set.of(),
            new RemovalAction.Drain(node, Duration.ZERO));
    return new NodeDataFeature()
        .losses(
            hosts, cluster, new Plan<>(List.of(new Phase<>("nodes/drain", "", List.of(drain)))));
  }

  @Test
  void theDrainOfItsPodCompletesTheDeletionOfAClaim() {
    assertThat(losses(cluster(BEFORE), "w1")).isEmpty();
    assertThat(new NodeDataFeature().probe(hosts, cluster(BEFORE))).isEmpty();

    hosts.api.list(
        "/api/v1/persistentvolumeclaims",
        """
        {"metadata": {"namespace": "shop", "name": "data", "deletionTimestamp": "2026-01-01T00:00:00Z"}}
        """);

    assertThat(losses(cluster(BEFORE), "w1")).map(Loss::name).containsExactly("shop/data");
    assertThat(losses(cluster(BEFORE), "m2")).isEmpty();
    assertThat(new NodeDataFeature().probe(hosts, cluster(BEFORE)))
        .map(problem -> problem.code().id() + " " + problem.where())
        .containsExactly("claim-terminating shop/data");
  }

  @Test
  void aListedNodeTakesItsVolumesAlongUnlessItsMachineStays() {
    assertThat(losses(cluster(Fixture.spec(2, 0), removal("w1", NodeRemoval.Cause.REMOVED)), "w1"))
        .map(Loss::text)
        .containsExactly("the local volume shop/data on w1");
    assertThat(losses(cluster(BEFORE, removal("w1", NodeRemoval.Cause.REBUILT)), "w1")).isEmpty();
  }

  @Test
  void aListedMasterHandsOverItsEtcdBackups() {
    ClusterState cluster = cluster(Fixture.spec(1, 1), removal("m2", NodeRemoval.Cause.REMOVED));

    assertThat(
            new PlanRemovals(cluster.spec(), cluster.facts(), Duration.ZERO)
                .endings()
                .getFirst()
                .action())
        .isInstanceOfSatisfying(
            RemovalAction.ResetMaster.class,
            reset -> assertThat(reset.heir().name().value()).isEqualTo("m1"));
  }
}
