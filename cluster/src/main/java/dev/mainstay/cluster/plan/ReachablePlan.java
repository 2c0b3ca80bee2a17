package dev.mainstay.cluster.plan;

import dev.mainstay.engine.Plan;
import dev.mainstay.model.Failure;
import java.util.Collection;
import java.util.List;

/**
 * A plan for the hosts that were reached. {@code unreachable} says why it leaves out the others.
 */
public record ReachablePlan(Plan<Action> plan, List<Failure> unreachable) {
  public static ReachablePlan of(Plan<Action> plan, Collection<Failure> unreachable) {
    return new ReachablePlan(plan, List.copyOf(unreachable));
  }
}
