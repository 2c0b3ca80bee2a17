package dev.mainstay.operations.rebuild;

import dev.mainstay.bundle.BundleException;
import dev.mainstay.cluster.changes.RunOptions;
import dev.mainstay.cluster.gate.Consent;
import dev.mainstay.controller.report.Work;
import dev.mainstay.model.Failure;
import dev.mainstay.operations.RestoreOperation;
import dev.mainstay.operations.apply.NodeRound;
import dev.mainstay.operations.run.LockedPlan;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.PlanResult;
import dev.mainstay.operations.run.Round;
import dev.mainstay.ssh.Hosts;
import java.util.Optional;

/**
 * Mutable: the apply that joins the other nodes. It includes the add-ons and the load balancer, so
 * that the site returns early. If their plan fails, it leaves them to the last apply, because a
 * chart that is unavailable must not keep the cluster down.
 */
final class JoinNodes implements Round {
  private final ManagedCluster cluster;
  private NodeRound round;

  JoinNodes(ManagedCluster cluster) {
    this.cluster = cluster;
    this.round = NodeRound.of(cluster, RunOptions.NONE);
  }

  @Override
  public ManagedCluster cluster() {
    return cluster;
  }

  @Override
  public LockedPlan open(Hosts hosts, Consent.Level level) throws InterruptedException {
    try {
      return round.open(hosts, level);
    } catch (Failure.Failed | Failure.Refused | Failure.InvalidFile | BundleException unavailable) {
      round = NodeRound.of(cluster, RestoreOperation.REJOIN);
      return round.open(hosts, level);
    }
  }

  @Override
  public Optional<Round> next(PlanResult result) {
    return round.sequel(result).map(_ -> new JoinNodes(cluster));
  }

  @Override
  public Work work() {
    return round.work();
  }
}
