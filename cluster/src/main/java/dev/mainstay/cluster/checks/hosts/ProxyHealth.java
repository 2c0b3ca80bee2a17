package dev.mainstay.cluster.checks.hosts;

import dev.mainstay.cluster.health.StatusError;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.proxy.ProxyConfig;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks that each local proxy sees the healthy masters. A pure function. A proxy that sees none
 * still works through its fallback, so the fault would otherwise go unnoticed until a master fails
 * and keeps receiving connections.
 */
public final class ProxyHealth {
  private ProxyHealth() {}

  /**
   * What is wrong with what {@code node}'s proxy sees: a warning, or none. Of masters that do not
   * serve nothing is said here.
   *
   * @param healths what every node that answered said of its proxy
   */
  public static Optional<Problem> problem(
      ClusterSpec spec, NodeSpec node, ClusterFacts facts, Map<NodeName, HostHealth> healths) {
    HostHealth own = healths.getOrDefault(node.name(), HostHealth.NONE);
    List<String> unseen =
        spec.masters().stream()
            .filter(master -> serves(master, facts, healths))
            .map(master -> master.name().value())
            .filter(own.lost()::contains)
            .toList();
    if (unseen.isEmpty()) {
      return Optional.empty();
    }
    String masters = String.join(", ", unseen);
    return Optional.of(
        Problem.warning(
            StatusError.PROXY_HEALTH_CHECK_BLOCKED,
            node.name().value(),
            own.backends().stream().noneMatch(HostHealth.Backend::up)
                ? "no master passes the health checks of the local proxy, so the proxy tries all"
                    + " masters"
                : "the local proxy marks %s as down, although %s"
                    .formatted(masters, unseen.size() == 1 ? "it is healthy" : "they are healthy"),
            "Allow TCP from %s (%s) to port %d on %s, without NAT. The proxy uses that port for health checks."
                .formatted(node.name(), node.address(), ProxyConfig.HEALTH_PORT, masters)));
  }

  private static boolean serves(
      NodeSpec master, ClusterFacts facts, Map<NodeName, HostHealth> healths) {
    return facts.isReady(master) && healths.getOrDefault(master.name(), HostHealth.NONE).serving();
  }
}
