package dev.mainstay.cluster.network.wireguard;

import dev.mainstay.cluster.facts.HostService;
import dev.mainstay.cluster.facts.TunnelState;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Returns the traffic of pods to plain VXLAN without a gap, and removes the tunnels.
 *
 * @param modes the current mode of each host that has a tunnel, or a part of one
 */
public record StopEncrypting(Map<NodeSpec, TunnelState.Mode> modes) implements RunnableAction {

  /** The ID of its step, and its phase. */
  public static final String ID = "network/decrypt";

  /** The step; empty if no reachable host has a tunnel. It needs no API, and waits for nothing. */
  public static Optional<Step<Action>> step(ClusterSpec spec, ClusterFacts facts) {
    Tunnels tunnels = new Tunnels(spec, facts);
    Map<NodeSpec, TunnelState.Mode> modes = new LinkedHashMap<>();
    spec.nodes().stream()
        .filter(node ->
            tunnels.of(node).isInstalled()
                || facts.hostMatches(node, HostService.WIREGUARD::isInstalled))
        .forEach(node -> modes.put(node, tunnels.of(node).mode()));
    tunnels.leaving().forEach((node, tunnel) -> modes.put(node, tunnel.mode()));
    return modes.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Steps.onCluster(
                ID,
                WireGuardReason.POD_ENCRYPTION_DIFFERS,
                "send the traffic of pods between nodes in clear text, and remove the WireGuard"
                    + " tunnel",
                Set.of(),
                new StopEncrypting(modes)));
  }

  @Override
  public boolean run(StepContext context, Progress progress) throws InterruptedException {
    return run(context.remote());
  }

  /** The same outside an apply. */
  public boolean run(RemoteScripts remote) throws InterruptedException {
    ChangeModes change = new ChangeModes(remote);
    for (TunnelState.Mode mode : List.of(TunnelState.Mode.SEND, TunnelState.Mode.STANDBY)) {
      change.lower(
          modes.entrySet().stream()
              .filter(now -> now.getValue().compareTo(mode) > 0)
              .map(Map.Entry::getKey)
              .toList(),
          mode);
    }
    change.lower(List.copyOf(modes.keySet()), TunnelState.Mode.ABSENT);
    return true;
  }
}
