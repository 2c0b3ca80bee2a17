package dev.mainstay.cluster.changes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.gate.Consent;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.NodeRemoval;
import dev.mainstay.engine.Plan;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import java.nio.file.Path;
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
            spec,
            facts,
            Fixture.bundle(directory),
            List.of(),
            new Plan<>(List.of()),
            List.of(),
            Optional.empty(),
            List.of());
    RunOptions named = RunOptions.NONE.replacing(Set.of(node.name()));

    assertThatThrownBy(() -> new RequireConsent(changes, ApplyContext.PLAIN).forAll())
        .isInstanceOfSatisfying(
            Failure.Refused.class,
            refused -> assertThat(refused.advice()).contains("apply --replace w1 --yes"));
    new RequireConsent(changes, ApplyContext.of(named, Consent.Level.NONE)).forAll();
    new RequireConsent(changes, ApplyContext.of(RunOptions.NONE, Consent.Level.REVIEWED)).forAll();
  }
}
