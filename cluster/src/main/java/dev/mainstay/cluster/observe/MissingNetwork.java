package dev.mainstay.cluster.observe;

import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NetworkSpec;
import dev.mainstay.model.Problem;
import java.util.Optional;

/**
 * A cluster whose pod network the user installs after {@code apply}. Until then its nodes are
 * NotReady and CoreDNS is Pending, and no run waits for either.
 */
public final class MissingNetwork {
  private MissingNetwork() {}

  private static boolean isLeftToUser(ClusterSpec spec) {
    return spec.network().plugin() == NetworkSpec.Plugin.NONE
        && spec.network().manifests().isEmpty();
  }

  /** Whether the network is left to the user and no node has it yet. */
  static boolean isAwaited(ClusterSpec spec, ClusterApi api) {
    return isLeftToUser(spec)
        && api.nodes().stream().noneMatch(ClusterApi.KubeNode::ready)
        && api.nodes().stream().anyMatch(ClusterApi.KubeNode::awaitsNetwork);
  }

  /** The same, also for a cluster that is not created yet. */
  public static boolean isAwaited(ClusterSpec spec, ClusterFacts facts) {
    return facts
        .api()
        .map(api -> isAwaited(spec, api))
        .orElse(isLeftToUser(spec) && !facts.clusterExists());
  }

  /** What to tell the user while the network is awaited. */
  public static Optional<Problem> problem(ClusterSpec spec, ClusterFacts facts) {
    return isAwaited(spec, facts)
        ? Optional.of(
            Problem.error(
                ObservationError.POD_NETWORK_MISSING,
                "network",
                "nodes stay NotReady, and CoreDNS stays Pending, until a pod network is installed",
                "Install a pod network with kubectl or Helm, or list its manifests under"
                    + " `network.manifests` in the cluster file."))
        : Optional.empty();
  }
}
