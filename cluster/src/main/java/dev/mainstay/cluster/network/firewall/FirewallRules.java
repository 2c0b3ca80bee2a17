package dev.mainstay.cluster.network.firewall;

import dev.mainstay.cluster.facts.ListeningPorts;
import dev.mainstay.cluster.proxy.ProxyConfig;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.ComponentSettings;
import dev.mainstay.model.NetworkSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.SshSpec;
import dev.mainstay.model.components.EtcdMetricsUrls;
import dev.mainstay.model.file.FirewallKeys;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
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
    List<Integer> tunnels = ofFeatures(spec, ListeningPorts::tunnels);
    Stream<Integer> udp =
        Stream.concat(tunnels.stream(), ofFeatures(spec, ListeningPorts::udp).stream());
    return Scripts.resource("network/firewall/rules.nft")
        .replace(
            "@ALLOW@\n", perNetwork(spec.get(FirewallKeys.FIREWALL).allow(), "%s saddr %s accept"))
        .replace("@PODS@\n", perNetwork(pods, "%s saddr %s accept"))
        .replace("@UDP@\n", lines(udp.map("udp dport %s goto from-nodes"::formatted)))
        .replace(
            "@TCP@\n",
            lines(tcpPorts(spec, node).stream().map("tcp dport %s goto from-cluster"::formatted)))
        .replace(
            "@TUNNEL@\n",
            tunnels.stream()
                .map(port ->
                    perNetwork(
                        pods, "udp dport " + port + " %1$s saddr %2$s %1$s daddr @nodes-%1$s drop"))
                .collect(Collectors.joining()))
        .replace("@ROUTED@\n", routed(network));
  }

  /** The rules as release 0.2.0 wrote them, which left some of Cilium's ports open. */
  static String withOpenCiliumPorts(ClusterSpec spec, NodeSpec node) {
    return of(spec, node).replaceAll("(?m)^ +(tcp dport 996[234]|udp dport 6081) .*\n", "");
  }

  private static List<Integer> ofFeatures(
      ClusterSpec spec, Function<ListeningPorts, List<Integer>> kind) {
    ListeningPorts flannel =
        spec.network().usesFlannelVxlan()
            ? new ListeningPorts(List.of(), List.of(), List.of(8472))
            : ListeningPorts.NONE;
    return Stream.of(flannel, AddonPorts.ofCilium(spec), AddonPorts.ofLoadBalancer(spec))
        .flatMap(ports -> kind.apply(ports).stream())
        .toList();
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
    ports.addAll(ofFeatures(spec, ListeningPorts::tcp));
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
