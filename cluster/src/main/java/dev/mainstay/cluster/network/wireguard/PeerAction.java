package dev.mainstay.cluster.network.wireguard;

import dev.mainstay.cluster.facts.TunnelState;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.FanOut;
import dev.mainstay.model.NodeSpec;
import java.util.List;
import java.util.Optional;

/** The steps that maintain the list of peers. */
sealed interface PeerAction extends RunnableAction {

  /**
   * Makes a node that is new, has moved or needs a repair known to all others.
   *
   * @param mode the mode of the other nodes, if its own cuts it off from them
   */
  record Announce(NodeSpec node, Optional<TunnelState.Mode> mode) implements PeerAction {
    @Override
    public boolean run(StepContext context, Progress progress) throws InterruptedException {
      PeerPublisher.of(context).announce(node);
      if (mode.isPresent()) {
        new ChangeModes(context.remote()).raise(List.of(node), mode.get());
      }
      return true;
    }
  }

  /**
   * Revokes the access of removed nodes, and stores the list for the nodes that are off.
   *
   * @param unsettled the nodes whose addresses are certain only once flannel runs there
   */
  record Store(List<NodeSpec> unsettled) implements PeerAction {
    @Override
    public boolean run(StepContext context, Progress progress) throws InterruptedException {
      PeerPublisher publisher = PeerPublisher.of(context);
      FanOut.map(
          unsettled,
          node -> {
            publisher.identify(node, true);
            return node;
          });
      publisher.finish();
      return true;
    }
  }

  /** Deletes the stored list of a cluster that no longer has a tunnel. */
  record Delete() implements PeerAction {
    @Override
    public boolean run(StepContext context, Progress progress) throws InterruptedException {
      context.api("deleting the WireGuard peers").change(PeerObjects.delete());
      return true;
    }
  }
}
