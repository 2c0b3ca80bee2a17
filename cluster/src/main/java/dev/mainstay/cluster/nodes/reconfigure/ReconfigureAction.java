package dev.mainstay.cluster.nodes.reconfigure;

import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.NodeSpec;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The actions that change the address or the configuration of a running node. */
public sealed interface ReconfigureAction extends RunnableAction {
  /**
   * Restarts a master's static pods with new manifests.
   *
   * @param containers the containers to restart
   * @param from the address that the master had before, if it moved
   * @param quorumIsLost whether etcd has no quorum, so that the other masters are not waited for
   */
  record RestartMaster(
      NodeSpec node,
      List<HostFile> manifests,
      Set<String> containers,
      Optional<String> from,
      boolean quorumIsLost)
      implements ReconfigureAction {
    @Override
    public List<HostFile> writtenFiles() {
      return manifests;
    }
  }

  /** Moves a worker to its host's new address. */
  record MoveWorker(NodeSpec node) implements ReconfigureAction {}

  /** Points a worker's kubelet to the cluster's endpoint. */
  record PointKubelet(NodeSpec node) implements ReconfigureAction {}

  /**
   * Sets the file permissions of a security profile.
   *
   * @param etcdUser whether the user etcd owns the etcd data directory
   */
  record RestrictFiles(NodeSpec node, boolean etcdUser) implements ReconfigureAction {}

  /** Closes, on every node, the connections to addresses that nodes no longer have. */
  record CloseStaleConnections(Set<String> addresses) implements ReconfigureAction {}

  @Override
  default boolean run(StepContext context, Progress progress) throws InterruptedException {
    ReconfigureSteps steps =
        new ReconfigureSteps(
            context.spec(), context.facts(), context.remote(), context.controlPlane());
    return switch (this) {
      case RestartMaster restart ->
          new ReconfigureMaster(context.spec(), context.facts(), context.remote())
              .run(restart, progress);
      case MoveWorker(NodeSpec node) -> steps.moveWorker(node);
      case PointKubelet(NodeSpec node) -> steps.pointKubelet(node);
      case RestrictFiles(NodeSpec node, boolean etcdUser) -> steps.restrictFiles(node, etcdUser);
      case CloseStaleConnections(Set<String> addresses) -> steps.closeStale(addresses);
    };
  }
}
