package dev.mainstay.cluster.network.firewall;

import dev.mainstay.cluster.facts.ListeningPorts;
import dev.mainstay.model.BuiltInAddon;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NetworkSpec;
import java.util.List;

/** The ports on which the pods of built-in add-ons listen in the network of their host. */
final class AddonPorts {
  private AddonPorts() {}

  /**
   * The ports for health checks, Hubble, the metrics of the agent, the operator and Envoy, and for
   * VXLAN and Geneve. The user's values decide which of them are in use.
   */
  static ListeningPorts ofCilium(ClusterSpec spec) {
    return spec.network().plugin() == NetworkSpec.Plugin.CILIUM
        ? new ListeningPorts(List.of(4240, 4244, 9962, 9963, 9964), List.of(), List.of(8472, 6081))
        : ListeningPorts.NONE;
  }

  /** Of the built-in add-ons, only the load balancer uses the network of the hosts. */
  static ListeningPorts ofLoadBalancer(ClusterSpec spec) {
    return spec.has(BuiltInAddon.LOAD_BALANCER)
        ? new ListeningPorts(List.of(7946, 9120, 17472), List.of(7946), List.of())
        : ListeningPorts.NONE;
  }
}
