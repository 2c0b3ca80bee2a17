package dev.mainstay.operations;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.etcd.members.DefragmentEtcd;
import dev.mainstay.cluster.plan.ReachablePlan;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.steps.NodeScript;
import dev.mainstay.model.Message;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.PreparedPlan;
import dev.mainstay.operations.run.Proposal;
import dev.mainstay.operations.run.SinglePlanOperation;
import dev.mainstay.ssh.Hosts;

/** Compacts the etcd database and defragments its members, one at a time. */
public final class DefragOperation extends SinglePlanOperation {
  public DefragOperation(ManagedCluster cluster) {
    super(cluster, "etcd defrag");
  }

  @Override
  protected PreparedPlan prepare(ManagedCluster cluster, Hosts hosts) throws InterruptedException {
    ReachablePlan planned = new DefragmentEtcd(hosts, cluster.clock()).plan(cluster.spec());
    Proposal.Wording wording =
        new Proposal.Wording(
            Message.of(
                "etcd is defragmented. Run %s to see the database sizes.",
                mainstay("etcd members")),
            mainstay("etcd defrag"));
    return PreparedPlan.running(
        new Proposal(cluster.spec(), planned.plan(), planned.unreachable(), wording),
        stop -> NodeScript.runner(new RemoteScripts(hosts, stop)));
  }
}
