package dev.mainstay.cluster.changes;

import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The milestones that one {@link PlanTask} waits for.
 *
 * @param steps for each milestone, the IDs of the steps that reach it; empty if the cluster has
 *     already reached it
 */
record Dependencies(Map<Milestone, Set<String>> steps) {
  /** The ids of the steps of all these milestones, in a new set. */
  Set<String> all() {
    return of(steps.keySet().toArray(Milestone[]::new));
  }

  /** The ids of the steps of some of them, in a new set. */
  Set<String> of(Milestone... milestones) {
    Set<String> ids = new HashSet<>();
    for (Milestone milestone : milestones) {
      ids.addAll(
          Objects.requireNonNull(
              steps.get(milestone), () -> "the task does not declare " + milestone));
    }
    return ids;
  }
}
