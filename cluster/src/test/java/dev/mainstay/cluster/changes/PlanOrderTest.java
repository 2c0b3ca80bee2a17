package dev.mainstay.cluster.changes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class PlanOrderTest {
  /**
   * A contribution that comes too late would silently be missing from the dependencies of earlier
   * tasks.
   */
  @Test
  void aMilestoneIsCompleteBeforeAnyTaskWaitsForIt() {
    Set<Milestone> reached = EnumSet.noneOf(Milestone.class);
    Set<Milestone> awaited = EnumSet.noneOf(Milestone.class);
    for (PlanTask task : PlanOrder.TASKS) {
      assertThat(reached).as("before %s", task.paths()).containsAll(task.waitsFor());
      // a task may extend a milestone that it waits for itself, as in a chain of restarts
      assertThat(task.contributesTo())
          .as("contributions of %s", task.paths())
          .noneMatch(
              milestone -> awaited.contains(milestone) && !task.waitsFor().contains(milestone));
      awaited.addAll(task.waitsFor());
      reached.addAll(task.contributesTo());
    }
    assertThat(awaited).containsExactlyInAnyOrder(Milestone.values());
  }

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
}
