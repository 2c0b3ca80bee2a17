package dev.mainstay.cluster.nodes.reconfigure;

import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.FanOut;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import java.util.List;
import java.util.Set;

/** Closes, on every node, the connections to addresses that nodes no longer have. */
public record CloseStaleConnections(Set<String> addresses) implements RunnableAction {
  @Override
  public boolean run(StepContext context, Progress progress) throws InterruptedException {
    FanOut.map(
        context.facts().reachable(context.spec().nodes()), node -> close(context.remote(), node));
    try {
      // After an address change, the etcd members may have given up on each other.
      context.controlPlane().connectPeers(Set.of());
    } catch (Failure.Failed stillLost) {
      // The next master that joins or leaves tries again, and reports the failure.
    }
    return true;
  }

  private boolean close(RemoteScripts remote, NodeSpec node) throws InterruptedException {
    try {
      return remote
          .tryRun(
              node,
              "nodes/reconfigure/close-stale",
              List.copyOf(addresses),
              StepContext.HOST_DEADLINE)
          .isSuccess();
    } catch (Failure.Unreachable lost) {
      return false; // A lost host has no connections to close.
    }
  }
}
