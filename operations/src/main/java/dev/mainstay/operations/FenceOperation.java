package dev.mainstay.operations;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.failover.ConfirmFence;
import dev.mainstay.cluster.failover.FailoverError;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.engine.Plan;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.PreparedPlan;
import dev.mainstay.operations.run.Proposal;
import dev.mainstay.operations.run.SinglePlanOperation;
import dev.mainstay.ssh.Hosts;
import java.util.List;
import java.util.Optional;

/** Confirms that a node's machine is off, so that its stateful pods can move. */
public final class FenceOperation extends SinglePlanOperation {
  private final NodeSpec node;

  /** Throws {@link Failure.Usage} if the cluster file has no node called {@code name}. */
  public FenceOperation(ManagedCluster cluster, String name) {
    super(cluster, "fence");
    this.node =
        cluster
            .spec()
            .nodeCalled(name)
            .orElseThrow(() ->
                new Failure.Usage(
                    FailoverError.FENCE_TARGET_UNKNOWN,
                    "the cluster file has no node named " + name,
                    "Use the name under `masters` or `workers`, without the domain."));
  }

  @Override
  protected PreparedPlan prepare(ManagedCluster cluster, Hosts hosts) throws InterruptedException {
    ConfirmFence fence = new ConfirmFence(hosts, cluster.clock());
    Plan<Action> plan = fence.plan(cluster.spec(), node);
    String danger =
        "You confirm that the machine of %s is off. If it is running, two copies of a pod can corrupt their data."
            .formatted(node.name());
    Proposal.Wording wording =
        new Proposal.Wording(
            Message.from(node.name() + " is already fenced."),
            Message.from(
                node.name() + " is fenced. Its stateful pods can now start on other nodes."),
            mainstay("fence " + node.name()));
    return PreparedPlan.running(
        new Proposal(cluster.spec(), plan, List.of(), Optional.of(danger), wording), fence::runner);
  }
}
