package dev.mainstay.cluster.nodes.upgrade;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import java.util.HashSet;
import java.util.Set;

/** Decides which nodes get operating system updates. A pure function of the observed state. */
public final class OsUpdates {
  private OsUpdates() {}

  /**
   * The {@code named} nodes, or with {@code every} all provisioned ones.
   *
   * @throws Failure.Refused if any host is unreachable, or if a named one is not a node
   */
  public static Set<NodeName> nodes(
      ClusterSpec spec, ClusterFacts facts, Set<NodeName> named, boolean every) {
    if (named.isEmpty() && !every) {
      return Set.of();
    }
    Set<NodeName> nodes = new HashSet<>();
    for (NodeSpec node : spec.nodes()) {
      boolean isReachable = facts.host(node.name()).isPresent();
      boolean isNamed = named.contains(node.name());
      if (!isReachable || (isNamed && !facts.isProvisioned(node))) {
        throw new Failure.Refused(
            UpgradeError.OS_UPDATE_NOT_POSSIBLE,
            "operating system updates need a healthy cluster, but %s is %s"
                .formatted(node.name(), isReachable ? "not a node yet" : "unreachable"),
            Message.of(
                "Nothing was changed. Run %s and repair the cluster first.", mainstay("status")));
      }
      if (isNamed || (every && facts.isProvisioned(node))) {
        nodes.add(node.name());
      }
    }
    return nodes;
  }
}
