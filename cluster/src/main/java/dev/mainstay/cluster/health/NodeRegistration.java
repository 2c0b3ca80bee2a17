package dev.mainstay.cluster.health;

import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NetworkSpec;
import dev.mainstay.model.Networks;
import dev.mainstay.model.NodeSpec;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the Nodes that were deleted, and that their kubelets have registered again. Such a Node has
 * lost its role, and has usually got another pod range. A pure function.
 */
public final class NodeRegistration {
  private static final String ROLE = "node-role.kubernetes.io/control-plane";

  private static final String EXCLUDED = "node.kubernetes.io/exclude-from-external-load-balancers";

  private NodeRegistration() {}

  /**
   * A new Node has neither of kubeadm's two labels. Users remove the taint, or one of them, on
   * purpose.
   */
  public static Optional<String> lostRole(ClusterSpec spec, ClusterFacts facts, NodeSpec node) {
    return facts
        .kubeNode(spec, node)
        .filter(_ -> node.isMaster() && isSettled(facts, node))
        .map(seen -> seen.marks().labels())
        .filter(labels ->
            labels.containsKey("kubernetes.io/os")
                && !labels.containsKey(ROLE)
                && !labels.containsKey(EXCLUDED))
        .map(_ -> "the Node has lost the label " + ROLE);
  }

  public static Optional<String> otherPodRange(
      ClusterSpec spec, ClusterFacts facts, NodeSpec node) {
    List<Cidr> ranges =
        facts.kubeNode(spec, node).stream()
            .flatMap(seen -> seen.podNetworks().stream())
            .flatMap(range -> Cidr.parse(range).stream())
            .toList();
    if (spec.network().plugin() != NetworkSpec.Plugin.FLANNEL
        || ranges.isEmpty()
        || !isSettled(facts, node)) {
      return Optional.empty();
    }
    return facts.host(node.name()).stream()
        .flatMap(host -> host.runtime().setup().podGateways().stream())
        .filter(gateway -> ranges.stream().noneMatch(range -> range.contains(gateway)))
        .findFirst()
        .map(gateway ->
            "the Node has the pod range %s, but its pods still use the gateway %s"
                .formatted(new Networks(ranges), gateway));
  }

  /** The phrases of both checks; empty if the Node is intact. */
  public static List<String> defects(ClusterSpec spec, ClusterFacts facts, NodeSpec node) {
    return Stream.concat(
            lostRole(spec, facts, node).stream(), otherPodRange(spec, facts, node).stream())
        .toList();
  }

  private static boolean isSettled(ClusterFacts facts, NodeSpec node) {
    return !facts.isLeaving(node)
        && facts.hostMatches(
            node,
            host ->
                host.isProvisioned()
                    && !host.hasOtherRole(node)
                    && !host.traces().isInRestore()
                    && !host.wasReset());
  }
}
