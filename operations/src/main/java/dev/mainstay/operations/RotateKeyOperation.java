package dev.mainstay.operations;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.encryption.RotateKey;
import dev.mainstay.model.Message;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.PreparedPlan;
import dev.mainstay.operations.run.Proposal;
import dev.mainstay.operations.run.SinglePlanOperation;
import dev.mainstay.ssh.Hosts;
import java.util.List;
import java.util.Optional;

/** Encrypts all Secrets with a new key. */
public final class RotateKeyOperation extends SinglePlanOperation {
  private static final String COMMAND = "secrets rotate-key";

  public RotateKeyOperation(ManagedCluster cluster) {
    super(cluster, COMMAND);
  }

  @Override
  protected PreparedPlan prepare(ManagedCluster cluster, Hosts hosts) throws InterruptedException {
    RotateKey rotate = new RotateKey(hosts, cluster.clock());
    RotateKey.Rotation planned = rotate.plan(cluster.spec());
    List<Message> notes =
        planned.resumes()
            ? List.of(
                Message.from(
                    "Resuming an unfinished rotation. Mainstay uses the key from that rotation and"
                        + " does not generate another one."))
            : List.of();
    Proposal.Wording wording =
        new Proposal.Wording(
            Message.of(
                "Every Secret is encrypted with the new key. Run %s to take a backup that uses the"
                    + " new key.",
                mainstay("etcd backup")),
            mainstay(COMMAND));
    return PreparedPlan.running(
        new Proposal(cluster.spec(), planned.plan(), notes, Optional.empty(), wording),
        stop -> rotate.runner(planned, stop));
  }
}
