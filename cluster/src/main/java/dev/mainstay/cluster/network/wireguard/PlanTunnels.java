package dev.mainstay.cluster.network.wireguard;

import dev.mainstay.cluster.facts.TunnelState;
import dev.mainstay.cluster.nodes.lifecycle.NodeLifecycle;
import dev.mainstay.cluster.nodes.lifecycle.PlanHosts;
import dev.mainstay.cluster.observe.EffectiveSpec;
import dev.mainstay.cluster.observe.PodEncryption;
import dev.mainstay.cluster.pipeline.Milestone;
import dev.mainstay.cluster.pipeline.Planning;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.engine.Disruption;
import dev.mainstay.model.NetworkSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Plans the tunnels of a cluster that encrypts, or is about to. */
record PlanTunnels(Planning plan) {

  static final String PEERS = "network/peers";

  /** The hosts that get a tunnel in this plan. */
  record Installation(Set<NodeName> nodes) {}

  private Tunnels tunnels() {
    return new Tunnels(plan.spec(), plan.facts());
  }

  /** The nodes that the others must learn about, and those whose tunnel needs a repair. */
  private List<NodeSpec> changing() {
    Tunnels tunnels = tunnels();
    Set<NodeName> installed =
        plan.input().find(Installation.class).map(Installation::nodes).orElse(Set.of());
    boolean isRequired = PodEncryption.isRequired(plan.spec(), plan.facts());
    return plan.spec().nodes().stream()
        .filter(node -> {
          TunnelState tunnel = tunnels.of(node);
          return installed.contains(node.name())
              || (tunnel.isInstalled()
                  && (!tunnels.isListed(node)
                      || (isRequired && tunnel.isDown())
                      || correction(tunnel, isRequired).isPresent()));
        })
        .toList();
  }

  /** The mode that a tunnel needs, if it has missed a change of the cluster. */
  private static Optional<TunnelState.Mode> correction(TunnelState tunnel, boolean isRequired) {
    return Optional.of(isRequired ? TunnelState.Mode.REQUIRE : TunnelState.Mode.STANDBY)
        .filter(
            _ -> tunnel.isInstalled() && (tunnel.mode() == TunnelState.Mode.REQUIRE) != isRequired);
  }

  /** These steps need no API, so all nodes can move at the same time. */
  void announce() {
    boolean isRequired = PodEncryption.isRequired(plan.spec(), plan.facts());
    for (NodeSpec node : changing()) {
      TunnelState tunnel = tunnels().of(node);
      plan.draft()
          .add(
              PlanHosts.TUNNEL,
              node,
              WireGuardReason.TUNNEL_PEERS_DIFFER,
              "start the WireGuard tunnel, and give its public key and address to the other nodes",
              Disruption.NONE,
              NodeLifecycle.of(plan).configured(node),
              new PeerAction.Announce(node, correction(tunnel, isRequired)));
    }
  }

  /** A node that leaves keeps its access until its pods are gone. */
  void store() {
    List<NodeSpec> changing = changing();
    // An interrupted creation may have connected all hosts before there was an API.
    boolean isStored = plan.facts().api().isPresent() && !tunnels().hasOutdatedLists();
    if (changing.isEmpty() && (tunnels().installed().isEmpty() || isStored)) {
      return;
    }
    Set<String> after =
        plan.after(
            Milestone.API_AVAILABLE,
            Milestone.OBJECTS_RESTORED,
            Milestone.NODES_REMOVED,
            Milestone.HOSTS_REBOOTED);
    after.addAll(plan.draft().ids(PlanHosts.TUNNEL));
    tunnels().installed().forEach(node -> after.addAll(NodeLifecycle.of(plan).configured(node)));
    // flannel chooses the second address by itself, and a user's own flannel may choose the first.
    NetworkSpec network = plan.spec().network();
    List<NodeSpec> unsettled =
        changing.stream()
            .filter(node -> !plan.facts().isNode(node))
            .filter(
                _ -> network.pods().isDualStack() || network.plugin() == NetworkSpec.Plugin.NONE)
            .toList();
    if (!unsettled.isEmpty()) {
      after.addAll(
          plan.after(
              Milestone.MASTERS_JOINED, Milestone.WORKERS_JOINED, Milestone.NETWORK_APPLIED));
    }
    plan.draft()
        .add(
            PEERS,
            Steps.onCluster(
                PEERS,
                WireGuardReason.TUNNEL_PEERS_DIFFER,
                "give all nodes the current list of WireGuard peers, and store it in the cluster",
                after,
                new PeerAction.Store(unsettled)));
  }

  /** It comes last, so that a blocked port prevents no other change. */
  void encrypt() {
    if (!PodEncryption.isRequired(plan.spec(), plan.facts())
        && !plan.spec().get(EffectiveSpec.AS_APPLIED)
        && plan.facts().unreachable().isEmpty()
        && Set.copyOf(Stream.concat(tunnels().installed().stream(), changing().stream()).toList())
            .containsAll(plan.spec().nodes())) {
      plan.addLast(
          StartEncrypting.ID,
          Steps.onCluster(
              StartEncrypting.ID,
              WireGuardReason.POD_ENCRYPTION_DIFFERS,
              "test UDP port %d between all nodes, then lower the MTU of pods and encrypt their traffic"
                  .formatted(TunnelState.PORT),
              Set.of(),
              new StartEncrypting()));
    }
  }
}
