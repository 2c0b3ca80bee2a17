package dev.mainstay.cluster.changes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.Plans;
import dev.mainstay.cluster.pipeline.Milestone;
import dev.mainstay.cluster.pipeline.PlanInput;
import dev.mainstay.cluster.pipeline.PlanTask;
import dev.mainstay.cluster.pipeline.Planning;
import dev.mainstay.cluster.pipeline.Section;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PlanOrderTest {

  /** Users pass these to --only. */
  @Test
  void keepsTheReleasedPhases() {
    assertThat(PlanChanges.PHASES)
        .contains(
            "certificates/kubelet",
            "certificates/renew",
            "certificates/repair",
            "certificates/serving",
            "cluster/addons",
            "cluster/settings",
            "cluster/verify",
            "hosts/configure",
            "hosts/deliver",
            "hosts/images",
            "masters/amend",
            "masters/init",
            "masters/join",
            "masters/upgrade",
            "nodes/drain",
            "nodes/kubelet",
            "nodes/reboot",
            "nodes/register",
            "nodes/remove",
            "nodes/return",
            "workers/configure",
            "workers/forget",
            "workers/join",
            "workers/move",
            "workers/upgrade");
  }

  /** A late contribution would silently be missing from the dependencies of earlier steps. */
  @Test
  void aMilestoneIsCompleteBeforeAnyTaskWaitsForIt(@TempDir Path directory) {
    PlanInput input =
        Plans.input(
            Fixture.spec(1, 0),
            Fixture.facts(List.of(), Optional.empty()),
            Fixture.bundle(directory));
    PlanTask waits = new PlanTask(Section.START, plan -> plan.after(Milestone.NODES_UPDATED));
    PlanTask reaches =
        new PlanTask(Section.START, _ -> {})
            .phase("nodes/update", "update", Milestone.NODES_UPDATED);
    assertThat(Planning.run(List.of(reaches, waits), input).isEmpty()).isTrue();
    assertThatThrownBy(() -> Planning.run(List.of(waits, reaches), input))
        .hasMessageContaining("already waited for NODES_UPDATED");
  }
}
