package dev.mainstay.operations.rebuild;

import dev.mainstay.cluster.changes.RunOptions;
import dev.mainstay.cluster.etcd.ClusterBackup;
import dev.mainstay.cluster.etcd.restore.MastersLeft;
import dev.mainstay.cluster.gate.Consent;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.model.Failure;
import dev.mainstay.operations.RestoreOperation;
import dev.mainstay.operations.apply.NodeRound;
import dev.mainstay.operations.run.LockedPlan;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.PlanResult;
import dev.mainstay.operations.run.PreparedPlan;
import dev.mainstay.operations.run.Round;
import dev.mainstay.operations.run.RunError;
import dev.mainstay.ssh.Hosts;
import java.util.Map;
import java.util.Optional;

/** Creates the first master from {@code backup}, after {@code preparation} has run. */
record FirstMaster(ManagedCluster cluster, ClusterBackup backup, Preparation preparation)
    implements Round {
  /** Runs while the cluster is locked, once the plan has passed all checks. */
  interface Preparation {
    void run(RemoteScripts remote) throws InterruptedException;
  }

  @Override
  public LockedPlan open(Hosts hosts, Consent.Level level) throws InterruptedException {
    if (new MastersLeft(hosts, cluster.clock()).look(cluster.spec()) != MastersLeft.Left.NONE) {
      throw new Failure.Refused(
          RunError.PLAN_CHANGED,
          "the cluster has a master again",
          "Run the same command again to review the current plan.");
    }
    LockedPlan locked =
        new NodeRound(
                cluster,
                RunOptions.NONE,
                (_, _) -> RestoreOperation.firstMaster(backup),
                NodeRound::sequel)
            .open(hosts, level);
    PreparedPlan plan = locked.prepared();
    return new LockedPlan(
        new PreparedPlan(
            plan.proposal(),
            Map.of(),
            (listeners, stop) -> {
              preparation.run(new RemoteScripts(hosts));
              return plan.work().run(listeners, stop);
            }),
        locked.stop(),
        locked.unlock());
  }

  @Override
  public Optional<Round> next(PlanResult result) {
    return Optional.empty();
  }
}
