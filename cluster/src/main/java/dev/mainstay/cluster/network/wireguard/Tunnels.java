package dev.mainstay.cluster.network.wireguard;

import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.NodeRuntime;
import dev.mainstay.cluster.facts.TunnelState;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.NodeRemoval;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The observed tunnels of a cluster. */
record Tunnels(ClusterSpec spec, ClusterFacts facts) {

  /** {@link TunnelState.Mode#ABSENT} for an unreachable host, and for one that is reset first. */
  TunnelState of(NodeSpec node) {
    return facts.host(node.name()).map(HostFacts::runtime).orElse(NodeRuntime.NONE).tunnel();
  }

  /** The reachable nodes of the cluster file that have a tunnel. */
  List<NodeSpec> installed() {
    return spec.nodes().stream().filter(node -> of(node).isInstalled()).toList();
  }

  /** The machines with a tunnel that leave the cluster or their role. Their pods may still run. */
  Map<NodeSpec, TunnelState> leaving() {
    Map<NodeSpec, TunnelState> tunnels = new LinkedHashMap<>();
    for (NodeRemoval removal : facts.removals()) {
      removal
          .host()
          .map(host -> host.runtime().tunnel())
          .filter(TunnelState::isInstalled)
          .ifPresent(tunnel -> tunnels.put(removal.node(), tunnel));
    }
    return tunnels;
  }

  /** Empty for a replacement, because the old machine keeps the name until it is drained. */
  Optional<Peer> peer(NodeSpec node) {
    return facts
        .host(node.name())
        .filter(_ -> !isReplacement(node))
        .flatMap(host -> Peer.of(node, host));
  }

  private boolean isReplacement(NodeSpec node) {
    return facts.removals().stream()
        .anyMatch(removal ->
            removal.cause() == NodeRemoval.Cause.REPLACED
                && removal.node().name().equals(node.name()));
  }

  List<Peer> peers() {
    return installed().stream().flatMap(node -> peer(node).stream()).toList();
  }

  /** Whether the node has a key, and its own list has that key with its current addresses. */
  boolean isListed(NodeSpec node) {
    return !isReplacement(node)
        && Peer.parse(of(node).entry())
            .filter(entry -> peer(node).map(entry::covers).orElse(true))
            .isPresent();
  }

  /** Whether the ConfigMap or a host is known to have another list than the cluster needs. */
  boolean hasOutdatedLists() {
    return PeerObjects.stored(facts)
        .filter(stored -> {
          HostFile file = new HostFile(PeerList.FILE, "644", stored.text());
          return !stored.with(peers()).limitedTo(spec).equals(stored)
              || !facts.hostsOf(installed()).allMatch(host -> host.installed().matches(file));
        })
        .isPresent();
  }
}
