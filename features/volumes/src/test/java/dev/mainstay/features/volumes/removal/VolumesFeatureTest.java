package dev.mainstay.features.volumes.removal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.changes.Planner;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.Plans;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.NodeRemoval;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Plan;
import dev.mainstay.features.volumes.VolumeObjects;
import dev.mainstay.features.volumes.VolumePlan;
import dev.mainstay.features.volumes.loss.RecoverVolumes;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The worker w2 leaves. */
final class VolumesFeatureTest {
  private static final ClusterSpec BEFORE = Fixture.spec(1, 2);
  private static final ClusterSpec AFTER = Fixture.spec(1, 1);
  private static final List<ClaimName> CLAIMS = List.of(VolumeObjects.CLAIM);
  private static final List<VolumePlan.Part> ONE =
      List.of(
          new VolumePlan.Part(
              "w2",
              "save it",
              "",
              Disruption.NODE,
              new RecoverVolumes(CLAIMS, Duration.ZERO, false)));

  @TempDir private Path directory;

  private Plan<Action> plan(boolean isRunning, VolumeSteps steps) {
    Bundle bundle = Fixture.bundle(directory);
    Map<NodeName, HostFacts> hosts = new HashMap<>();
    BEFORE
        .nodes()
        .forEach(node ->
            hosts.put(
                node.name(),
                FakeHost.of(BEFORE, node.name().value())
                    .at(Stage.PROVISIONED, BEFORE, bundle)
                    .facts()));
    NodeSpec leaving = BEFORE.workers().getLast();
    Optional<HostFacts> host =
        Optional.ofNullable(hosts.remove(leaving.name())).filter(_ -> isRunning);
    ClusterFacts facts =
        new ClusterFacts(hosts, Map.of(), Optional.of(Fixture.api(BEFORE, bundle)))
            .leaving(
                hosts,
                List.of(
                    new NodeRemoval(
                        leaving,
                        NodeRemoval.Cause.REMOVED,
                        host,
                        Optional.empty(),
                        true,
                        Set.of())));
    return Planner.plan(Plans.input(AFTER, facts, bundle).with(steps));
  }

  @Test
  void aNodeIsDrainedOnlyAfterItsVolumesHaveMoved() {
    assertThat(
            Plans.waits(
                plan(true, new VolumeSteps(ONE, List.of(), List.of(), List.of())),
                "nodes/drain/w2",
                "volumes/move/shop/data"))
        .isTrue();
  }

  /** The taint of the Node is the evidence of the power-off. */
  @Test
  void aDeadNodeIsDeletedBetweenTheReleaseAndTheRecoveryOfItsVolumes() {
    Plan<Action> plan = plan(false, new VolumeSteps(List.of(), ONE, ONE, List.of()));

    assertThat(Plans.waits(plan, "nodes/delete/w2", "volumes/release/shop/data")).isTrue();
    assertThat(Plans.waits(plan, "volumes/recover/shop/data", "nodes/delete/w2")).isTrue();
  }
}
