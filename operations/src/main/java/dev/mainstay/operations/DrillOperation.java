package dev.mainstay.operations;

import dev.mainstay.cluster.lock.ClusterLock;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.features.drill.Drill;
import dev.mainstay.features.drill.DrillReport;
import dev.mainstay.features.drill.Fault;
import dev.mainstay.features.drill.PlanDrill;
import dev.mainstay.features.drill.RunDrill;
import dev.mainstay.features.drill.nodedown.NodeDownDrill;
import dev.mainstay.features.drill.nodedown.NodeDownPlan;
import dev.mainstay.features.drill.nodedown.NodeDownReport;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.PlanResult;
import dev.mainstay.operations.run.SharedHistory;
import dev.mainstay.ssh.Hosts;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Injects a fault into a healthy cluster, reverts it, and measures the effect on every node. */
public record DrillOperation(ManagedCluster cluster) {

  /**
   * Chooses the targets and checks that the cluster can tolerate the fault. It changes nothing.
   *
   * @param target empty for the target that the fault implies, or for every master in turn
   * @throws Failure.Locked if another run is changing the cluster
   * @throws Failure.Refused if the cluster is not healthy or has too few masters
   */
  public Drill plan(Fault fault, Optional<NodeName> target, Duration duration)
      throws InterruptedException {
    target.ifPresent(name -> fault.target(cluster.spec(), name));
    // without the lock, a cluster that is being changed would be reported as unhealthy
    try (Hosts hosts = cluster.connect();
        ClusterLock _ = cluster.lock(hosts)) {
      return new RunDrill(hosts, cluster.clock()).plan(cluster.spec(), fault, target, duration);
    }
  }

  /**
   * Runs the drill under the cluster lock. The health of the cluster is checked again before each
   * fault.
   *
   * @param stop a request on it reverts the current fault and injects no further one
   */
  public DrillReport run(Drill drill, RunDrill.Listener listener, StopSignal stop)
      throws InterruptedException {
    return record(
        drill.word(),
        stop,
        (hosts, guarded) -> new RunDrill(hosts, cluster.clock()).run(drill, listener, guarded),
        DrillReport::broken);
  }

  /** Like {@link #plan}, for the drill that disconnects any one node. */
  public NodeDownPlan planNodeDown(NodeDownPlan.Choices choices) throws InterruptedException {
    PlanDrill.anyNode(cluster.spec(), choices.target());
    try (Hosts hosts = cluster.connect();
        ClusterLock _ = cluster.lock(hosts)) {
      return new NodeDownDrill(hosts, cluster.clock()).plan(cluster.spec(), choices);
    }
  }

  /** Like {@link #run}, for the drill that disconnects any one node. */
  public NodeDownReport runNodeDown(NodeDownPlan plan, RunDrill.Listener listener, StopSignal stop)
      throws InterruptedException {
    return record(
        "node-down",
        stop,
        (hosts, guarded) -> new NodeDownDrill(hosts, cluster.clock()).run(plan, listener, guarded),
        NodeDownReport::broken);
  }

  private interface Work<T> {
    T run(Hosts hosts, StopSignal guarded) throws InterruptedException;
  }

  /** Runs a drill under the cluster lock, and adds it to the shared history. */
  private <T> T record(
      String fault, StopSignal stop, Work<T> drill, Function<T, List<Failure>> broken)
      throws InterruptedException {
    try (Hosts hosts = cluster.connect();
        ClusterLock lock = cluster.lock(hosts)) {
      lock.requireMajority();
      StopSignal guarded = new StopSignal(lock::lost);
      stop.forwardTo(guarded);
      return new SharedHistory(cluster)
          .record(
              hosts,
              "drill",
              fault,
              () -> drill.run(hosts, guarded),
              report -> PlanResult.Outcome.of(broken.apply(report).isEmpty(), stop));
    }
  }
}
