package dev.mainstay.cluster.health;

import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterApi.KubeNode;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NetworkSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks that each node has routes to the pods of the other nodes. flannel learns the routes from
 * the API, up to half a minute late after an API outage. Until then pods cannot reach each other,
 * even though all of them are ready.
 */
public final class PodRoutes {
  private PodRoutes() {}

  /**
   * Nodes that do not know the way to the pods of another one, or are not on the pods' network yet.
   *
   * @param routes the networks that nodes have routes to
   */
  public static List<Problem> missing(
      ClusterSpec spec, ClusterApi api, Map<NodeName, List<String>> routes) {
    List<Problem> missing = new ArrayList<>();
    if (spec.network().plugin() != NetworkSpec.Plugin.FLANNEL) {
      return missing;
    }
    for (NodeSpec node : spec.nodes()) {
      if (routes.containsKey(node.name())) {
        List<Cidr> known =
            routes.get(node.name()).stream()
                .map(Cidr::parse)
                .flatMap(Optional::stream)
                .filter(route -> isOfPods(spec, route))
                .toList();
        api.nodes().forEach(other -> check(spec, node, known, other, missing));
      }
    }
    return missing;
  }

  private static void check(
      ClusterSpec spec, NodeSpec node, List<Cidr> known, KubeNode other, List<Problem> missing) {
    String name = spec.kubernetesName(node).value();
    if (other.name().equals(name)) {
      if (other.flannelIp().isEmpty()) {
        missing.add(
            ClusterHealth.unhealthy(node.name().value(), "flannel has not started on this node"));
      }
    } else if (!other.flannelIp().isEmpty() && !leadTo(other.podNetworks(), known)) {
      missing.add(
          ClusterHealth.unhealthy(
              node.name().value(),
              "has no route to the pods of %s; if this persists, run `kubectl -n kube-flannel delete pods --field-selector spec.nodeName=%s`"
                  .formatted(other.name(), name)));
    }
  }

  /** A route to more than the pods leads to the host's own network. */
  private static boolean isOfPods(ClusterSpec spec, Cidr route) {
    return spec.network().pods().all().stream().anyMatch(pods -> isWithin(route, pods));
  }

  private static boolean leadTo(Collection<String> networks, List<Cidr> routes) {
    return networks.stream()
        .map(Cidr::parse)
        .flatMap(Optional::stream)
        .allMatch(network -> routes.stream().anyMatch(route -> isWithin(network, route)));
  }

  private static boolean isWithin(Cidr inner, Cidr outer) {
    return outer.prefix() <= inner.prefix() && outer.contains(inner.network());
  }
}
