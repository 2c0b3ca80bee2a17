package dev.mainstay.cluster.plan;

import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Reason;
import dev.mainstay.engine.Step;
import dev.mainstay.model.NodeSpec;
import java.util.Set;

/** Creates the two usual kinds of {@link Step}. */
public final class Steps {
  private Steps() {}

  /** A step with the ID {@code phase/node}. */
  public static Step<Action> onNode(
      String phase,
      NodeSpec node,
      Reason reason,
      String what,
      Disruption disrupts,
      Set<String> after,
      Action action) {
    return new Step<>(
        PlanDraft.id(phase, node), node.name().value(), reason, what, disrupts, after, action);
  }

  /** A step that concerns no single node and disrupts nothing. */
  public static Step<Action> onCluster(
      String id, Reason reason, String what, Set<String> after, Action action) {
    return new Step<>(id, "", reason, what, Disruption.NONE, after, action);
  }
}
