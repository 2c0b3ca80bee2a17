package dev.mainstay.model;

import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;

/**
 * The pod and Service networks of a cluster.
 *
 * @param dnsDomain the DNS domain of Services
 * @param manifests the user's CNI manifests, which are applied in order if the plugin is {@code
 *     NONE}
 * @param mtu the largest IP packet that passes between nodes, in bytes; empty if the MTU of the
 *     nodes' interfaces applies
 * @param backend how flannel carries traffic between nodes; other plugins ignore it
 * @param policies whether NetworkPolicies must be enforced; see also {@link OptOut}
 * @param hasKubeProxy false if the cluster file has {@code kubeProxy: none}
 */
public record NetworkSpec(
    Networks pods,
    Networks services,
    String dnsDomain,
    Plugin plugin,
    List<Path> manifests,
    OptionalInt mtu,
    Backend backend,
    boolean policies,
    boolean hasKubeProxy,
    DnsSpec dns) {
  public static final String DEFAULT_DNS_DOMAIN = "cluster.local";
  public static final Networks DEFAULT_PODS = Networks.parse("10.244.0.0/16").orElseThrow();
  public static final Networks DEFAULT_SERVICES = Networks.parse("10.96.0.0/12").orElseThrow();

  /** The same for nodes that are reached by IPv6, of addresses that nobody else has by right. */
  public static final Networks DEFAULT_IPV6_PODS = Networks.parse("fd00:10:244::/56").orElseThrow();

  public static final Networks DEFAULT_IPV6_SERVICES =
      Networks.parse("fd00:10:96::/112").orElseThrow();

  public NetworkSpec {
    manifests = List.copyOf(manifests);
  }

  /** Whether this parameter of the kernel matters for packets of the pods' IP families. */
  public boolean concerns(String parameter) {
    return pods.of(parameter.contains("ipv6") || parameter.contains("ip6")).isPresent();
  }

  /** The address of the Service default/kubernetes, which is the first of its range. */
  public Address apiService() {
    return services.first().address(1);
  }

  NetworkSpec withPolicies(boolean areEnforced) {
    return new NetworkSpec(
        pods, services, dnsDomain, plugin, manifests, mtu, backend, areEnforced, hasKubeProxy, dns);
  }

  /** Whether Mainstay runs kube-router. Plugins other than flannel enforce policies themselves. */
  public boolean hasPolicyController() {
    return policies && plugin == Plugin.FLANNEL;
  }

  /** The bytes that flannel's VXLAN adds to a packet, in the IP family that needs the most. */
  public int vxlanOverhead() {
    return pods.of(true).isPresent() ? 70 : 50;
  }

  /** Whether the pod network is flannel with a VXLAN tunnel. */
  public boolean usesFlannelVxlan() {
    return plugin == Plugin.FLANNEL && backend == Backend.VXLAN;
  }

  /** The network plugin that carries traffic between pods. */
  public enum Plugin implements Worded {
    FLANNEL,
    NONE,
    CILIUM
  }

  /** How flannel carries traffic between nodes. */
  public enum Backend implements Worded {
    /** A UDP tunnel, which works across routers. */
    VXLAN,
    /** Plain routes, which require all nodes to be on one layer 2 network. */
    HOST_GW
  }
}
