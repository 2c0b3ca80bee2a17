package dev.mainstay.operations;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.changes.RunOptions;
import dev.mainstay.cluster.etcd.restore.UndoEtcd;
import dev.mainstay.cluster.plan.ReachablePlan;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.operations.apply.NodeOptions;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.PreparedPlan;
import dev.mainstay.operations.run.Proposal;
import dev.mainstay.operations.run.SinglePlanOperation;
import dev.mainstay.ssh.Hosts;
import java.util.Set;

/** Returns the masters to their previous etcd data after an interrupted restore or recovery. */
public final class UndoOperation extends SinglePlanOperation {
  private final Set<NodeName> lost;

  /** {@code lost} names the masters that are permanently lost. */
  public UndoOperation(ManagedCluster cluster, Set<NodeName> lost) {
    super(cluster, "etcd undo");
    this.lost = NodeOptions.lostMasters(cluster.spec(), lost);
  }

  @Override
  protected PreparedPlan prepare(ManagedCluster cluster, Hosts hosts) throws InterruptedException {
    UndoEtcd undo = new UndoEtcd(hosts, cluster.clock());
    ReachablePlan planned = undo.plan(cluster.spec(), lost);
    Proposal.Wording wording =
        new Proposal.Wording(
            Message.of(
                "Nothing to undo. No %smaster has an unfinished restore or recovery.",
                planned.unreachable().isEmpty() ? "" : "reachable "),
            Message.of(
                "The masters are running on their previous data. Run %s to check that etcd has"
                    + " quorum.",
                mainstay("etcd members")),
            mainstay("etcd undo" + RunOptions.options("--lost", lost)));
    return PreparedPlan.running(
        new Proposal(cluster.spec(), planned.plan(), planned.unreachable(), wording),
        stop -> undo.runner(cluster.spec(), stop));
  }

  @Override
  protected boolean needsMajority() {
    return false;
  }
}
