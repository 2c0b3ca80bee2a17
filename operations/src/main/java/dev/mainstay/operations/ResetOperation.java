package dev.mainstay.operations;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.nodes.remove.ResetCluster;
import dev.mainstay.cluster.plan.ReachablePlan;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Message;
import dev.mainstay.model.NetworkSpec;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.PreparedPlan;
import dev.mainstay.operations.run.Proposal;
import dev.mainstay.operations.run.SinglePlanOperation;
import dev.mainstay.ssh.Hosts;
import java.util.List;
import java.util.Optional;

/** Deletes the cluster and removes everything that Mainstay installed on its hosts. */
public final class ResetOperation extends SinglePlanOperation {
  public ResetOperation(ManagedCluster cluster) {
    super(cluster, "reset");
  }

  /** The sentence that a person must confirm. It is known before any host is contacted. */
  public static String danger(ClusterSpec spec) {
    return "This deletes cluster "
        + spec.name()
        + ", everything that runs on it, and the etcd backups on its masters.";
  }

  @Override
  protected PreparedPlan prepare(ManagedCluster cluster, Hosts hosts) throws InterruptedException {
    ResetCluster reset = new ResetCluster(hosts, cluster.clock());
    ReachablePlan planned = reset.plan(cluster.spec());
    Proposal.Wording wording =
        new Proposal.Wording(
            Message.of(
                "Nothing to reset. Mainstay is not installed on any %shost.",
                planned.unreachable().isEmpty() ? "" : "reachable "),
            Message.from(
                "The cluster is deleted."
                    + (cluster.spec().network().plugin() == NetworkSpec.Plugin.CILIUM
                        ? " Reboot the hosts to remove Cilium's interfaces and BPF programs."
                        : "")),
            mainstay("reset"));
    Proposal proposal =
        new Proposal(
            cluster.spec(),
            planned.plan(),
            List.of(),
            planned.unreachable(),
            List.of(),
            Optional.of(danger(cluster.spec())),
            wording);
    return PreparedPlan.running(proposal, reset::runner);
  }

  @Override
  protected boolean needsMajority() {
    return false;
  }
}
