package dev.mainstay.operations;

import dev.mainstay.cluster.changes.RunOptions;
import dev.mainstay.cluster.gate.Consent;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.operations.apply.NodeRound;
import dev.mainstay.operations.run.ApplyLoop;
import dev.mainstay.operations.run.Approval;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.Operation;
import dev.mainstay.operations.run.PlanRunner;
import dev.mainstay.operations.run.Preview;
import dev.mainstay.operations.run.Proposal;
import dev.mainstay.operations.run.RunObserver;
import dev.mainstay.operations.run.RunResult;
import dev.mainstay.operations.servers.ProvidedCluster;
import dev.mainstay.operations.servers.ServerRounds;
import java.util.Optional;

/**
 * Makes the cluster match its cluster file. The {@link ApplyLoop} runs as many plans as that takes.
 */
public final class ApplyOperation implements Operation {
  private final ManagedCluster cluster;
  private final Optional<ProvidedCluster> provided;
  private final RunOptions options;
  private final String command;

  public ApplyOperation(ManagedCluster cluster, ApplyRequest request) {
    this(cluster, request, "apply");
  }

  /** {@code command} is the name of the run in the journal. */
  public ApplyOperation(ManagedCluster cluster, ApplyRequest request, String command) {
    this(cluster, ProvidedCluster.of(cluster), request, command);
  }

  ApplyOperation(
      ManagedCluster cluster,
      Optional<ProvidedCluster> provided,
      ApplyRequest request,
      String command) {
    this.cluster = cluster;
    this.provided = provided;
    this.options = request.options();
    this.command = command;
  }

  @Override
  public Proposal plan() throws InterruptedException {
    return preview(false).proposal();
  }

  /**
   * Plans as {@link #plan} does, and also reads the files that the plan writes from their hosts.
   */
  public Preview planWithDiff() throws InterruptedException {
    return preview(true);
  }

  private Preview preview(boolean withDiff) throws InterruptedException {
    return provided.isPresent()
        ? ServerRounds.preview(provided.get(), options, withDiff)
        : NodeRound.of(cluster, options).preview(Consent.Level.REVIEWED, withDiff);
  }

  @Override
  public RunResult run(Approval approval, RunObserver observer, StopSignal stop)
      throws InterruptedException {
    PlanRunner runner = new PlanRunner(cluster, approval, observer, stop);
    new ApplyLoop(runner, command)
        .run(
            provided.isPresent()
                ? new ServerRounds(provided.get(), runner).first(options)
                : NodeRound.of(cluster, options));
    return runner.result();
  }
}
