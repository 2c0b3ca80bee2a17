package dev.mainstay.controller.fencing;

import dev.mainstay.controller.api.ConfigMap;
import dev.mainstay.controller.api.Kubernetes;
import dev.mainstay.controller.host.Settings;
import dev.mainstay.controller.verdict.NodeRecord;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The ConfigMap kube-system/mainstay-fencing. A node takes its place in the budget before the
 * script runs, and keeps it after a failure, because the machine may be off anyway. The place is
 * free again when the node renews its Lease, or when a person acknowledges it.
 */
public record Budget(ConfigMap stored) {
  /** Its value says who has paused fencing. */
  public static final String PAUSED = "paused";

  /** Is followed by a short name. Its value is the node's last renewal. */
  public static final String NODE = "node.";

  /** Is set while a master runs the script. */
  static final String ATTEMPT = "attempt";

  public Optional<String> pausedBy() {
    return Optional.ofNullable(stored.data().get(PAUSED));
  }

  /** The last renewal of each node that has a place, by its short name. */
  public Map<String, String> nodes() {
    Map<String, String> nodes = new TreeMap<>();
    stored
        .data()
        .forEach((key, renewal) -> {
          if (key.startsWith(NODE)) {
            nodes.put(key.substring(NODE.length()), renewal);
          }
        });
    return nodes;
  }

  /** Identifies the running attempt; empty if there is none. */
  String attempt() {
    return stored.data().getOrDefault(ATTEMPT, "");
  }

  /** Frees the places of the nodes that have returned. */
  public static void releaseReturned(Kubernetes api, Settings settings) {
    // A Lease that was read before the budget could be older than its entry.
    Budget budget = new Budget(api.fencing());
    Map<String, String> released = new HashMap<>();
    budget
        .nodes()
        .forEach((name, renewal) ->
            NodeRecord.read(api, settings.nodeName(name))
                .filter(node -> !node.renewal().equals(renewal))
                .ifPresent(_ -> released.put(NODE + name, "")));
    if (!released.isEmpty()) {
      api.change(budget.stored(), released);
    }
  }
}
