package dev.mainstay.model;

import static dev.mainstay.model.YamlFile.optional;

import dev.mainstay.model.YamlFile.Value;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/**
 * Reads the networks of a cluster file, which must not clash with each other or with the hosts'.
 */
final class NetworkReader {
  static final List<String> KEYS =
      List.of("pods", "services", "dnsDomain", "plugin", "manifests", "mtu");

  private static final int SMALLEST_MTU = 576;
  // IPv6 requires 1280 bytes inside the tunnel, and VXLAN over IPv6 adds 70
  private static final int SMALLEST_IPV6_MTU = 1350;
  private static final int LARGEST_MTU = 65_535;

  /**
   * The prefix lengths that a network may have, by kubeadm's PodSubnetNodeMaskMaxDiff,
   * MaximumBitsForServiceSubnet and MinimumAddressesInServiceSubnet. The narrowest of pods has room
   * for four nodes: their number grows, the network does not.
   */
  private record Widths(int widest, int narrowest, Networks usual) {
    private static final Widths PODS = new Widths(8, 22, NetworkSpec.DEFAULT_PODS);
    private static final Widths SERVICES = new Widths(12, 28, NetworkSpec.DEFAULT_SERVICES);
    private static final Widths IPV6_PODS = new Widths(48, 62, NetworkSpec.DEFAULT_IPV6_PODS);
    private static final Widths IPV6_SERVICES =
        new Widths(108, 124, NetworkSpec.DEFAULT_IPV6_SERVICES);

    static Widths of(String key, Cidr cidr) {
      return key.equals("pods")
          ? (cidr.isIpv6() ? IPV6_PODS : PODS)
          : (cidr.isIpv6() ? IPV6_SERVICES : SERVICES);
    }
  }

  private final YamlFile yaml;
  private final Function<String, Path> path;
  private final Map<NodeName, Value> nodeValues;

  /**
   * Reads nothing yet.
   *
   * @param path what a path in the file leads to
   * @param nodeValues where each node stands in the file
   */
  NetworkReader(YamlFile yaml, Function<String, Path> path, Map<NodeName, Value> nodeValues) {
    this.yaml = yaml;
    this.path = path;
    this.nodeValues = nodeValues;
  }

  /** The network of the file whose top level has {@code entries}. */
  NetworkSpec read(Map<String, Value> entries, List<NodeSpec> nodes) {
    NetworkSpec.Plugin plugin = NetworkSpec.Plugin.FLANNEL;
    List<Path> manifests = new ArrayList<>();
    Optional<Value> network = optional(entries, "network");
    Map<String, Value> its = network.map(value -> yaml.entries(value, KEYS)).orElse(Map.of());
    Optional<Networks> givenPods = optional(its, "pods").flatMap(this::networks);
    Optional<Networks> givenServices = optional(its, "services").flatMap(this::networks);
    boolean isRead =
        its.containsKey("pods") == givenPods.isPresent()
            && its.containsKey("services") == givenServices.isPresent();
    // what the file leaves out has the families of what it has, or of the nodes
    Networks like =
        givenPods
            .or(() -> givenServices)
            .orElse(
                !nodes.isEmpty() && nodes.getFirst().address().isIpv6()
                    ? NetworkSpec.DEFAULT_IPV6_PODS
                    : NetworkSpec.DEFAULT_PODS);
    Networks pods = givenPods.orElseGet(() -> usual("pods", like));
    Networks services = givenServices.orElseGet(() -> usual("services", like));
    for (Value value : optional(its, "plugin").stream().toList()) {
      String word = yaml.text(value).orElse("flannel");
      switch (word) {
        case "flannel" -> plugin = NetworkSpec.Plugin.FLANNEL;
        case "none" -> plugin = NetworkSpec.Plugin.NONE;
        default ->
            yaml.error(
                value,
                "\"" + word + "\" is not a network plugin that Mainstay knows",
                "flannel, or none with manifests: of your own");
      }
    }
    for (Value value : optional(its, "manifests").stream().toList()) {
      for (Value item : yaml.items(value)) {
        yaml.text(item).map(path).ifPresent(manifests::add);
      }
      if (plugin != NetworkSpec.Plugin.NONE) {
        yaml.error(value, "goes with plugin: none", "set network.plugin to none");
      }
    }
    if (isRead) {
      checkNetworks(network, its, pods, services, nodes);
    }
    String dnsDomain = NetworkSpec.DEFAULT_DNS_DOMAIN;
    for (Value value : optional(its, "dnsDomain").stream().toList()) {
      String text = yaml.text(value).orElse(dnsDomain);
      if (!Domain.isValid(text)) {
        yaml.error(
            value,
            "\"" + text + "\" is not a domain of two or more DNS labels",
            "the usual is cluster.local");
      }
      dnsDomain = text;
    }
    int smallestMtu = pods.of(true).isPresent() ? SMALLEST_IPV6_MTU : SMALLEST_MTU;
    OptionalInt mtu =
        optional(its, "mtu").flatMap(value -> yaml.number(value, smallestMtu, LARGEST_MTU)).stream()
            .mapToInt(Integer::intValue)
            .findFirst();
    return new NetworkSpec(pods, services, dnsDomain, plugin, manifests, mtu);
  }

  private static Networks usual(String key, Networks like) {
    return new Networks(
        like.all().stream().map(cidr -> Widths.of(key, cidr).usual().first()).toList());
  }

  private void checkNetworks(
      Optional<Value> network,
      Map<String, Value> its,
      Networks pods,
      Networks services,
      List<NodeSpec> nodes) {
    Optional<Value> at =
        optional(its, "services").or(() -> optional(its, "pods")).or(() -> network);
    if (at.isPresent() && !pods.hasFamiliesOf(services)) {
      yaml.error(
          at.get(),
          "the networks of pods (" + pods + ") and services (" + services + ") do not match",
          "give both IPv4, IPv6, or both of them in the same order");
    } else if (at.isPresent() && pods.overlaps(services)) {
      yaml.error(
          at.get(),
          "the networks of pods (" + pods + ") and services (" + services + ") overlap",
          "choose two that have no address in common");
    }
    if (at.isPresent()
        && !nodes.isEmpty()
        && nodes.getFirst().address().isIpv6() != pods.first().isIpv6()) {
      boolean isIpv6 = pods.first().isIpv6();
      yaml.error(
          optional(its, "pods").orElse(at.get()),
          "%s is a network of %s, and the nodes have addresses of %s"
              .formatted(pods.first(), isIpv6 ? "IPv6" : "IPv4", isIpv6 ? "IPv4" : "IPv6"),
          pods.isDualStack()
              ? "write the network of the nodes' family first"
              : "for both families write two networks, that of the nodes first: "
                  + usual(
                      "pods",
                      new Networks(
                          isIpv6
                              ? NetworkSpec.DEFAULT_PODS.first()
                              : NetworkSpec.DEFAULT_IPV6_PODS.first(),
                          pods.first())));
    }
    for (Cidr cidr : pods.all()) {
      // Kubernetes gives every node as much of the pods' network
      int each = cidr.isIpv6() ? 64 : 24;
      int room = 1 << Math.clamp(each - cidr.prefix(), 0, 16);
      if (at.isPresent()
          && cidr.prefix() <= Widths.of("pods", cidr).narrowest()
          && nodes.size() > room) {
        yaml.error(
            optional(its, "pods").orElse(at.get()),
            "%s has room for %d nodes, a /%d each; the file has %d"
                .formatted(cidr, room, each, nodes.size()),
            "choose a wider network");
      }
    }
    check(its, "pods", pods, nodes);
    check(its, "services", services, nodes);
  }

  private void check(Map<String, Value> its, String key, Networks networks, List<NodeSpec> nodes) {
    for (Cidr cidr : networks.all()) {
      Widths widths = Widths.of(key, cidr);
      if (cidr.prefix() < widths.widest() || cidr.prefix() > widths.narrowest()) {
        optional(its, key)
            .ifPresent(value ->
                yaml.error(
                    value,
                    "%s is wider than /%d or narrower than /%d"
                        .formatted(cidr, widths.widest(), widths.narrowest()),
                    "the usual is " + widths.usual()));
      }
      clash(its, key, cidr, nodes);
    }
  }

  /** Says once that {@code cidr}, the value of {@code key} or its default, holds hosts. */
  private void clash(Map<String, Value> its, String key, Cidr cidr, List<NodeSpec> nodes) {
    for (NodeSpec node : nodes) {
      if (cidr.contains(node.address())) {
        yaml.error(
            optional(its, key).orElseGet(() -> Objects.requireNonNull(nodeValues.get(node.name()))),
            "%s, the network of %s, contains %s, the address of %s"
                .formatted(cidr, key, node.address(), node.name()),
            "set network." + key + " apart from the hosts' own network");
        return;
      }
    }
  }

  /** One network, or one of each IP family: with a comma, as kubeadm has it, or as a list. */
  private Optional<Networks> networks(Value value) {
    Optional<String> text =
        value.node() instanceof SequenceNode
            ? Optional.of(
                yaml.items(value).stream()
                    .flatMap(item -> yaml.text(item).stream())
                    .collect(Collectors.joining(",")))
            : yaml.text(value);
    if (text.isEmpty()) {
      return Optional.empty();
    }
    Optional<Networks> networks = Networks.parse(text.get());
    if (networks.isEmpty()) {
      Optional<String> wrong =
          Stream.of(text.get().split(",", -1))
              .map(String::strip)
              .filter(one -> Cidr.parse(one).isEmpty())
              .findFirst();
      if (wrong.isEmpty()) {
        yaml.error(
            value,
            text.get() + " are not one network of IPv4 and one of IPv6",
            "for example [10.244.0.0/16, \"fd00:10:244::/56\"]");
      } else {
        yaml.error(
            value,
            "\"" + wrong.get() + "\" is not an IP network in CIDR notation",
            Address.parse(wrong.get()).isPresent()
                ? "an address alone is no network: add the prefix length, as in 10.244.0.0/16"
                : "for example 10.244.0.0/16, with all host bits zero");
      }
    }
    return networks;
  }
}
