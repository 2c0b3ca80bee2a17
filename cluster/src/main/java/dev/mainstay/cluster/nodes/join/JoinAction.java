package dev.mainstay.cluster.nodes.join;

import dev.mainstay.cluster.proxy.ProxyTimeouts;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.NodeSpec;
import java.util.Optional;

/** The actions that turn a prepared host into a node. */
public sealed interface JoinAction extends RunnableAction {
  /** Removes the leftovers of an unfinished init or join, in the cluster and on the host. */
  record CleanUp(NodeSpec node) implements JoinAction {}

  /**
   * Initializes the first master.
   *
   * @param rebuild the backup to rebuild from; empty for a new cluster
   */
  record Initialise(NodeSpec node, Optional<Rebuild> rebuild) implements JoinAction {}

  /** {@code overlapped} is the master whose join may still be running. */
  record JoinMaster(NodeSpec node, Optional<NodeSpec> overlapped) implements JoinAction {}

  record JoinWorker(NodeSpec node) implements JoinAction {}

  /**
   * Reconfigures a master to use its name instead of its address, and points its proxy to its own
   * API server.
   */
  record FinishMaster(NodeSpec node) implements JoinAction {}

  @Override
  default boolean run(StepContext context, Progress progress) throws InterruptedException {
    CreateMaster master =
        new CreateMaster(
            context.spec(), context.traits(), context.remote(), context.controlPlane());
    JoinNode join =
        new JoinNode(context.spec(), context.traits(), context.remote(), context.controlPlane());
    switch (this) {
      case CleanUp(NodeSpec node) -> join.cleanUp(node, context.facts().stageSeen(node.name()));
      case Initialise(NodeSpec node, Optional<Rebuild> rebuild) -> master.initialise(node, rebuild);
      case FinishMaster(NodeSpec node) -> {
        master.finish(node, ProxyTimeouts.forNode(context.facts(), node));
        master.startFirstController(node, context.facts());
      }
      case JoinMaster(NodeSpec node, Optional<NodeSpec> overlapped) -> {
        JoinTurns turns = context.shared(JoinTurns.class, JoinTurns::new);
        boolean joined = false;
        try {
          if (overlapped.isPresent()) {
            turns.await(overlapped.get(), context, progress);
          }
          join.joinMaster(node, progress);
          joined = true;
        } finally {
          turns.finished(node, joined);
        }
      }
      case JoinWorker(NodeSpec node) -> join.joinWorker(node);
    }
    return true;
  }
}
