package dev.mainstay.operations.run;

import dev.mainstay.cluster.gate.Consent;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.ssh.Hosts;
import java.util.Set;

/** An operation that consists of one plan. A subclass only says how to make that plan. */
public abstract class SinglePlanOperation implements Operation {
  private final ManagedCluster cluster;
  private final String command;

  /** {@code command} is the name of the run in the journal. */
  protected SinglePlanOperation(ManagedCluster cluster, String command) {
    this.cluster = cluster;
    this.command = command;
  }

  /** Observes the hosts and plans. It changes nothing. */
  protected abstract PreparedPlan prepare(ManagedCluster cluster, Hosts hosts)
      throws InterruptedException;

  @Override
  public final Proposal plan() throws InterruptedException {
    try (Hosts hosts = cluster.connect()) {
      return prepare(cluster, hosts).proposal();
    }
  }

  @Override
  public final RunResult run(Approval approval, RunObserver observer, StopSignal stop)
      throws InterruptedException {
    PlanRunner runner = new PlanRunner(cluster, approval, observer, stop);
    run(runner);
    return runner.result();
  }

  /** Runs the plan as a part of a larger operation. */
  public final void run(PlanRunner runner) throws InterruptedException {
    runner.run(
        command,
        Set.of(),
        hosts ->
            LockedPlan.take(
                cluster, hosts, () -> prepare(cluster, hosts, runner.consent()), needsMajority()));
  }

  /** The same for a run. Override it if a plan needs more than its approval. */
  protected PreparedPlan prepare(ManagedCluster cluster, Hosts hosts, Consent.Level consent)
      throws InterruptedException {
    return prepare(cluster, hosts);
  }

  /** Whether a majority of the masters must hold the lock. A recovery cannot have one. */
  protected boolean needsMajority() {
    return true;
  }
}
