package dev.mainstay.operations.servers;

import dev.mainstay.cluster.changes.ApplyChanges.Request;
import dev.mainstay.cluster.diff.FileDiff;
import dev.mainstay.model.SuggestedCommand;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.PlanRunner;
import dev.mainstay.operations.run.Proposal;
import java.util.List;
import java.util.Map;

/** An ordinary apply, for nodes that are known. It does not query the provider. */
public interface NodeApply {
  /**
   * A plan that has not run.
   *
   * @param removed the names of the nodes and add-ons that it removes
   * @param isPartial whether another plan follows it
   */
  record Preview(
      Proposal proposal, List<FileDiff> files, List<String> removed, boolean isPartial) {}

  /** Refuses what {@link #run} would refuse, but takes no lock. */
  Preview plan(ManagedCluster cluster, Request request, boolean withDiff)
      throws InterruptedException;

  void run(ManagedCluster cluster, Request request, PlanRunner runner) throws InterruptedException;

  /** The command that makes {@code request}. */
  SuggestedCommand command(Request request);

  /** What a journal must record, so that {@code request} can be resumed. */
  Map<String, String> journal(Request request);
}
