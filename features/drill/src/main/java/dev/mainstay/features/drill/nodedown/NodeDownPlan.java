package dev.mainstay.features.drill.nodedown;

import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.failover.FailoverSpec;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A node-down drill as the user confirms it.
 *
 * @param failover the settings that the cluster runs with
 * @param risks what would not survive the loss of the target, one phrase each
 */
public record NodeDownPlan(
    ClusterSpec spec, Choices choices, FailoverSpec failover, List<String> risks) {
  /** The name on the command line and in JSON. */
  public static final String FAULT = "node-down";

  /** Kubernetes itself replaces a pod after a little more than six minutes. */
  private static final Duration WITHOUT_FAST_FAILOVER = Duration.ofMinutes(8);

  private static final Duration AFTER_EVICTION = Duration.ofMinutes(2);

  /**
   * The options of the drill.
   *
   * @param limit the longest duration of the fault; empty for enough time to replace a pod
   * @param url an HTTP or HTTPS URL to request from the control machine
   * @param fence whether the masters may power the target off
   */
  public record Choices(
      NodeName target, Optional<Duration> limit, Optional<URI> url, boolean fence) {}

  public NodeDownPlan {
    risks = List.copyOf(risks);
  }

  public NodeSpec target() {
    return spec.node(choices.target()).orElseThrow();
  }

  /** The node whose pod sends the requests: a worker, if another one exists. */
  public NodeSpec observer() {
    return other(spec.workers()).orElseGet(this::master);
  }

  /** The master that is queried during the drill. */
  NodeSpec master() {
    return other(spec.masters()).orElseThrow();
  }

  private Optional<NodeSpec> other(List<NodeSpec> nodes) {
    return nodes.stream().filter(node -> !node.name().equals(choices.target())).findFirst();
  }

  /** The longest duration of the fault. */
  public Duration limit() {
    return choices
        .limit()
        .orElse(
            failover.isFast() ? failover.evictAfter().plus(AFTER_EVICTION) : WITHOUT_FAST_FAILOVER);
  }
}
