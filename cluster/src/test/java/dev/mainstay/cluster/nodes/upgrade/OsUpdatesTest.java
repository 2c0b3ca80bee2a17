package dev.mainstay.cluster.nodes.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.changes.Planner;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.fixture.FakeError;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.FakeHosts;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.Plans;
import dev.mainstay.cluster.gate.VolumeHandling;
import dev.mainstay.cluster.nodes.lifecycle.NodeRequests;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.ssh.Output;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class OsUpdatesTest {
  private static final ClusterSpec SPEC = Fixture.spec(3, 3);

  private final Bundle bundle;
  private final ClusterFacts facts;
  private final FakeHosts hosts = new FakeHosts();
  private final RemoteScripts remote = new RemoteScripts(hosts);

  OsUpdatesTest(@TempDir Path directory) {
    bundle = Fixture.bundle(directory);
    facts =
        Fixture.facts(
            SPEC.nodes().stream()
                .map(node -> new FakeHost(node).at(Stage.PROVISIONED, SPEC, bundle).facts())
                .toList(),
            Optional.of(Fixture.api(SPEC, bundle)));
  }

  private Plan<Action> plan() {
    return Planner.plan(
        Plans.input(SPEC, facts, bundle)
            .with(
                new NodeRequests(
                    Duration.ZERO,
                    Set.of(),
                    OsUpdates.nodes(SPEC, facts, Set.of(), true),
                    Optional.empty(),
                    VolumeHandling.DEFAULT,
                    List.of())));
  }

  @Test
  void updatesOneNodeAtATimeAndMastersFirst() {
    List<Step<Action>> steps = plan().steps();
    assertThat(steps).map(Step::node).containsExactly("m2", "m3", "m1", "w1", "w2", "w3", "");
    for (int i = 1; i < steps.size(); i++) {
      assertThat(steps.get(i).after()).contains(steps.get(i - 1).id());
    }
  }

  @Test
  void refusesWhileAnotherHostIsUnreachable() {
    ClusterFacts degraded =
        Fixture.without(
            facts,
            Map.of(
                new NodeName("w2"),
                new Failure.Unreachable(FakeError.HOST_DOWN, "down", "", true)));
    assertThatThrownBy(() -> OsUpdates.nodes(SPEC, degraded, Set.of(new NodeName("w1")), false))
        .hasMessageContaining("w2 is unreachable");
  }

  @Test
  void doesNotDrainANodeWithoutUpdates() throws InterruptedException {
    StepContext context = hosts.context(SPEC, facts, bundle);
    assertThat(context.run(Plans.step(plan(), "nodes/update-os/w1"), _ -> {})).isFalse();
    assertThat(hosts.scripts())
        .containsExactly("w1 nodes/upgrade/packages-idle", "w1 nodes/upgrade/find-os-updates");
  }

  @Test
  void aFailedRefreshMayBeRepeated() {
    hosts.answer("nodes/upgrade/find-os-updates", new Output(1, "", "no mirror"));
    assertThatThrownBy(
            () -> new OsPackages(remote, Fixture.node(SPEC, "w1")).needMaintenance(_ -> {}))
        .hasMessageContainingAll("w1", "no mirror")
        .isInstanceOfSatisfying(
            Failure.Failed.class, failure -> assertThat(failure.isRetryable()).isTrue());
  }

  @Test
  void aRebootWaitsForThePackageManagerBeforeItDrainsAndForThePodsAfterwards()
      throws InterruptedException {
    Set<NodeName> w1 = Set.of(new NodeName("w1"));
    Plan<Action> plan =
        Planner.plan(
            Plans.input(SPEC, facts, bundle)
                .with(
                    new NodeRequests(
                        Duration.ZERO,
                        w1,
                        Set.of(),
                        Optional.empty(),
                        VolumeHandling.DEFAULT,
                        List.of())));
    StepContext context = hosts.context(SPEC, facts, bundle);
    hosts.answer(
        "nodes/drain/replicas",
        new Output(
            0, "desired a/ReplicaSet/web 1\nready a/ReplicaSet/web w1.demo.internal a/web-1", ""));
    hosts.api.answer("(GET|PATCH) /api/v1/nodes/w1.demo.internal", 200, "{}");
    context.run(Plans.step(plan, "nodes/reboot/w1"), _ -> {});
    assertThat(hosts.ran)
        .map(FakeHosts.Ran::script)
        .containsSubsequence(
            "nodes/upgrade/packages-idle",
            "nodes/drain/replicas",
            "nodes/drain/drain",
            "nodes/upgrade/reboot",
            "api/write",
            "nodes/drain/replicas");
  }
}
