package dev.mainstay.cluster.certificates.serving;

import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.Step;
import dev.mainstay.model.NodeSpec;
import java.util.List;
import java.util.Set;

/**
 * Approves the requests of the cluster's own kubelets for serving certificates.
 *
 * @param requests decides which requests are genuine
 * @param awaited the nodes that must have a certificate for their address afterwards
 */
public record ApproveRequests(ServingRequests requests, List<NodeSpec> awaited)
    implements RunnableAction {
  /** Its step, without dependencies. */
  public Step<Action> step(String id, String what) {
    return Steps.onCluster(id, StepReason.CERTIFICATE_REQUESTED, what, Set.of(), this);
  }

  @Override
  public boolean run(StepContext context, Progress progress) throws InterruptedException {
    return new ApproveServingRequests(context.spec(), context.remote(), context.observe().clock())
        .approve(this, progress);
  }
}
