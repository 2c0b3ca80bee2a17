package dev.mainstay.cluster.changes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.NodeRemoval;
import dev.mainstay.engine.Plan;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ConfirmRoleChangeTest {
  @Test
  void needsAPersonOrTheNameOfTheNode(@TempDir Path directory) {
    ClusterSpec spec = Fixture.spec(1, 1);
    NodeSpec node = Fixture.node(spec, "w1");
    ClusterFacts facts =
        new ClusterFacts(
            Map.of(),
            Map.of(),
            Optional.empty(),
            List.of(
                new NodeRemoval(
                    node,
                    NodeRemoval.Cause.ROLE_CHANGED,
                    Optional.empty(),
                    Optional.empty(),
                    true,
                    Set.of())));
    Changes changes =
        new Changes(
            spec, facts, Fixture.bundle(directory), List.of(), new Plan<>(List.of()), List.of());
    PlanChanges.Wishes named = new PlanChanges.Wishes(Set.of(node.name()), Duration.ZERO, Set.of());

    assertThatThrownBy(
            () -> ApplyChanges.refuseUnnamedRoleChanges(changes, ApplyChanges.Request.PLAIN))
        .isInstanceOfSatisfying(
            Failure.Refused.class,
            refused -> assertThat(refused.advice()).contains("apply --replace w1 --yes"));
    ApplyChanges.refuseUnnamedRoleChanges(
        changes, new ApplyChanges.Request(named, Set.of(), false, List.of()));
    ApplyChanges.refuseUnnamedRoleChanges(
        changes, new ApplyChanges.Request(PlanChanges.Wishes.NONE, Set.of(), true, List.of()));
  }
}
