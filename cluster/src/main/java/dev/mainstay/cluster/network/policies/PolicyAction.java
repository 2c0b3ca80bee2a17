package dev.mainstay.cluster.network.policies;

import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.NodeSpec;
import java.util.List;

/** The actions that switch the enforcement of NetworkPolicies on and off. */
public sealed interface PolicyAction extends RunnableAction {
  /** Applies the controller's manifest, and waits until it has synchronized on {@code nodes}. */
  record Install(PolicyManifest manifest, List<NodeSpec> nodes) implements PolicyAction {}

  /** Deletes the controller's objects. Its rules stay in force. */
  record Remove() implements PolicyAction {}

  /** Removes the controller's firewall rules and ipsets from a node. */
  record Clean(NodeSpec node) implements PolicyAction {}

  @Override
  default boolean run(StepContext context, Progress progress) throws InterruptedException {
    return new PolicySteps(context.spec(), context.remote(), context.controlPlane())
        .run(this, progress);
  }
}
