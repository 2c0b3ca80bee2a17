package dev.mainstay.cluster.nodes.upgrade;

import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Decides which nodes are drained before they restart. A pure function of the observed state.
 *
 * @param timeout how long to wait for the pods of a node to be evicted
 */
record Drains(ClusterSpec spec, ClusterFacts facts, Duration timeout) {
  /**
   * How long the pods of {@code node} may take to go; empty for a master that has none to move, and
   * where no other node takes them.
   */
  Optional<Duration> patience(NodeSpec node) {
    boolean isEmptied =
        facts.api().isEmpty()
            ? !node.isMaster()
            : (!node.isMaster() || takesPods(node, Drains::isByOwner))
                && spec.nodes().stream()
                    .anyMatch(other ->
                        !other.equals(node)
                            && (takesPods(other, taint -> !isSharedBy(node, taint))
                                || isBeingEmptied(other)));
    return isEmptied ? Optional.of(timeout) : Optional.empty();
  }

  /**
   * Whether no taint keeps pods off {@code node}.
   *
   * @param counting the taints that are looked at
   */
  private boolean takesPods(NodeSpec node, Predicate<String> counting) {
    return facts.kubeNodeMatches(
        spec, node, seen -> taints(seen).stream().filter(counting).noneMatch(Drains::keepsPodsOff));
  }

  /** Whether {@code node} has that taint of its owner, too: its pods are no strangers to it. */
  private boolean isSharedBy(NodeSpec node, String taint) {
    return isByOwner(taint)
        && facts.kubeNodeMatches(spec, node, seen -> taints(seen).contains(taint));
  }

  /** Whether a run that broke off had begun to empty {@code node}, which takes pods again later. */
  private boolean isBeingEmptied(NodeSpec node) {
    return facts.kubeNodeMatches(spec, node, ClusterApi.KubeNode::drained);
  }

  private static List<String> taints(ClusterApi.KubeNode node) {
    return node.marks().taints().orElse(List.of());
  }

  /** A node that is cordoned or was not ready for a moment may be full of pods. */
  private static boolean isByOwner(String taint) {
    return !taint.startsWith("node.kubernetes.io/")
        && !taint.equals(ClusterApi.KubeNode.DEAD_TAINT);
  }

  private static boolean keepsPodsOff(String taint) {
    return !taint.endsWith(":PreferNoSchedule");
  }
}
