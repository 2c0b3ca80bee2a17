package dev.mainstay.cluster.network.firewall;

import dev.mainstay.cluster.network.proxy.ProxyConfig;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.model.BuiltInAddon;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.ComponentSettings;
import dev.mainstay.model.NetworkSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.SshSpec;
import dev.mainstay.model.components.EtcdMetricsUrls;
import dev.mainstay.model.file.FirewallKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Renders the nftables table of a node. The node itself fills the sets with addresses. */
final class FirewallRules {
  private static final Pattern PORT = Pattern.compile("(?:^|:)(\\d{1,5})(?:$|[,/])");

  private FirewallRules() {}

  static String of(ClusterSpec spec, NodeSpec node) {
    NetworkSpec network = spec.network();
    List<Cidr> pods = network.pods().all();
    boolean hasTunnel = network.usesFlannelVxlan() || network.plugin() == NetworkSpec.Plugin.CILIUM;
    List<Integer> udp = new ArrayList<>(hasTunnel ? List.of(8472) : List.of());
    if (spec.has(BuiltInAddon.LOAD_BALANCER)) {
      udp.add(7946);
    }
    return Scripts.resource("network/firewall/rules.nft")
        .replace(
            "@ALLOW@\n", perNetwork(spec.get(FirewallKeys.FIREWALL).allow(), "%s saddr %s accept"))
        .replace("@PODS@\n", perNetwork(pods, "%s saddr %s accept"))
        .replace("@UDP@\n", lines(udp.stream().map("udp dport %s goto from-nodes"::formatted)))
        .replace(
            "@TCP@\n",
            lines(tcpPorts(spec, node).stream().map("tcp dport %s goto from-cluster"::formatted)))
        .replace(
            "@TUNNEL@\n",
            hasTunnel
                ? perNetwork(pods, "udp dport 8472 %1$s saddr %2$s %1$s daddr @nodes-%1$s drop")
                : "")
        .replace("@ROUTED@\n", routed(network));
  }

  /** Other plugins and service proxies may translate addresses without connection tracking. */
  private static String routed(NetworkSpec network) {
    if (network.plugin() != NetworkSpec.Plugin.FLANNEL || !network.hasKubeProxy()) {
      return "";
    }
    // Without a tunnel, the packets of other nodes' pods arrive on the node's own interface.
    String chain = network.usesFlannelVxlan() ? "from-nodes" : "from-cluster";
    return perNetwork(
            network.services().all(), "ct status dnat ct original %s daddr %s goto " + chain)
        + "    ct status dnat accept\n"
        + perNetwork(network.pods().all(), "%s daddr %s goto " + chain);
  }

  static Set<Integer> tcpPorts(ClusterSpec spec, NodeSpec node) {
    ComponentSettings settings = spec.settings();
    Set<Integer> ports = new TreeSet<>(List.of(10249, 10250));
    ports.addAll(portsIn(settings.kubeProxy(), "metricsBindAddress"));
    ports.addAll(portsIn(spec.settingsOf(node).kubelet(), "readOnlyPort"));
    if (node.isMaster()) {
      ports.addAll(List.of(2379, 2380, 2381, ProxyConfig.HEALTH_PORT, 10257, 10259));
      ports.addAll(portsIn(settings.etcd(), EtcdMetricsUrls.FLAG));
    }
    if (spec.has(BuiltInAddon.LOAD_BALANCER)) {
      ports.addAll(List.of(7946, 9120, 17472));
    }
    if (spec.network().plugin() == NetworkSpec.Plugin.CILIUM) {
      ports.addAll(List.of(4240, 4244));
    }
    ports.removeAll(List.of(SshSpec.DEFAULT_PORT, node.ssh().port()));
    return ports;
  }

  private static List<Integer> portsIn(Map<String, ?> settings, String key) {
    return PORT.matcher(String.valueOf(settings.get(key)))
        .results()
        .map(match -> Integer.valueOf(match.group(1)))
        .filter(port -> port > 0 && port <= 65_535)
        .toList();
  }

  /** {@code rule} is a format for the IP family and the network. */
  private static String perNetwork(List<Cidr> networks, String rule) {
    return lines(
        networks.stream().map(network -> rule.formatted(network.isIpv6() ? "ip6" : "ip", network)));
  }

  private static String lines(Stream<String> rules) {
    return rules.map(rule -> "    " + rule + "\n").collect(Collectors.joining());
  }
}
