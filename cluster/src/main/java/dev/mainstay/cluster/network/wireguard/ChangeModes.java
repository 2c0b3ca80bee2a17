package dev.mainstay.cluster.network.wireguard;

import dev.mainstay.cluster.facts.TunnelState;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.FanOut;
import dev.mainstay.model.NodeSpec;
import java.util.List;

/**
 * Changes the mode of tunnels in parallel. All nodes must reach a mode before any gets the next.
 */
record ChangeModes(RemoteScripts remote) {

  /** Fails if a tunnel does not work in its new mode. */
  void raise(List<NodeSpec> nodes, TunnelState.Mode mode) throws InterruptedException {
    change(nodes, List.of(mode.word()));
  }

  /** Also succeeds for a tunnel that does not work. */
  void lower(List<NodeSpec> nodes, TunnelState.Mode mode) throws InterruptedException {
    change(nodes, List.of(mode.word(), "down"));
  }

  private void change(List<NodeSpec> nodes, List<String> arguments) throws InterruptedException {
    FanOut.map(
        nodes,
        node ->
            remote.run(
                node,
                "switching the WireGuard tunnel",
                "network/wireguard/mode",
                arguments,
                StepContext.HOST_DEADLINE));
  }
}
