package dev.mainstay.server.runs;

import dev.mainstay.operations.autopilot.Task;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.Operation;
import dev.mainstay.operations.run.Preview;
import dev.mainstay.server.clusters.Workspace;
import java.util.List;

/** The operations behind the kinds of runs that have a plan. */
public interface RunOperations {
  /** The plan, with all that an approver sees. */
  Preview plan(RunRequest request, Workspace workspace, ManagedCluster cluster)
      throws InterruptedException;

  /** {@code removable} names the nodes and add-ons that the operation may remove. */
  Operation operation(
      RunRequest request, Workspace workspace, ManagedCluster cluster, List<String> removable)
      throws InterruptedException;

  Operation autopilot(ManagedCluster cluster, Task task);
}
