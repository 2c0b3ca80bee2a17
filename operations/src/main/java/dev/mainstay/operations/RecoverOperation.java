package dev.mainstay.operations;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.changes.RunOptions;
import dev.mainstay.cluster.etcd.restore.RecoverEtcd;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.operations.apply.NodeOptions;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.PreparedPlan;
import dev.mainstay.operations.run.Proposal;
import dev.mainstay.operations.run.SinglePlanOperation;
import dev.mainstay.ssh.Hosts;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Rebuilds etcd from one surviving member after quorum is permanently lost. */
public final class RecoverOperation extends SinglePlanOperation {
  private final Set<NodeName> lost;

  /** {@code lost} names masters that are given up although they appear to be running. */
  public RecoverOperation(ManagedCluster cluster, Set<NodeName> lost) {
    super(cluster, "etcd recover");
    this.lost = NodeOptions.lostMasters(cluster.spec(), lost);
  }

  @Override
  protected PreparedPlan prepare(ManagedCluster cluster, Hosts hosts) throws InterruptedException {
    RecoverEtcd recover = new RecoverEtcd(hosts, cluster.clock());
    RecoverEtcd.Recovery planned =
        recover.plan(cluster.spec(), lost, RunIds.create("recover", cluster.clock()));
    // unreachable masters are the reason for a recovery, so they do not make it fail
    List<Message> notes = new ArrayList<>();
    planned.unreachable().forEach(failure -> notes.add(failure.report()));
    notes.addAll(planned.explained());
    Proposal proposal =
        new Proposal(
            cluster.spec(),
            planned.plan(),
            notes,
            Optional.of(
                "This rebuilds etcd of cluster " + cluster.spec().name() + " from one member."),
            new Proposal.Wording(
                nextSteps(cluster, planned),
                mainstay("etcd recover" + RunOptions.options("--lost", lost))));
    return PreparedPlan.running(proposal, stop -> recover.runner(planned, stop));
  }

  private static Message nextSteps(ManagedCluster cluster, RecoverEtcd.Recovery planned) {
    if (planned.startsOnly()) {
      return Message.of(
          "The surviving master is running. Run %s again to reset the other masters.",
          mainstay("etcd recover"));
    }
    if (planned.unreachable().isEmpty()) {
      return Message.of(
          "The cluster is running on one master and has no redundancy. Run %s to join the other"
              + " masters again.",
          mainstay("apply"));
    }
    return Message.of(
        """
        The cluster is running on one master and has no redundancy. To restore redundancy:
        1. Never start the lost masters again with their old data.
        2. In the cluster file, set their addresses to those of empty machines.
        3. Remove the host keys of the old machines from %s.
        4. Run %s.\
        """,
        cluster.home().knownHosts(), mainstay("apply"));
  }

  @Override
  protected boolean needsMajority() {
    return false;
  }
}
