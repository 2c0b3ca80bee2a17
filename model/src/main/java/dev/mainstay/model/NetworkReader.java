package dev.mainstay.model;

import static dev.mainstay.model.YamlFile.optional;

import dev.mainstay.model.YamlFile.Value;
import java.nio.file.Files;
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
  private final boolean isOnDisk;
  private final Map<NodeName, Value> nodeValues;

  /**
   * Reads nothing yet.
   *
   * @param path what a path in the file leads to
   * @param isOnDisk whether the files that it names must exist
   * @param nodeValues where each node stands in the file
   */
  NetworkReader(
      YamlFile yaml,
      Function<String, Path> path,
      boolean isOnDisk,
      Map<NodeName, Value> nodeValues) {
    this.isOnDisk = isOnDisk;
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
        Optional<Path> file = yaml.text(item).map(path);
        file.ifPresent(manifests::add);
        if (isOnDisk && file.isPresent() && !Files.isRegularFile(file.get())) {
          yaml.error(
              item,
              file.get() + (Files.isDirectory(file.get()) ? " is a directory" : " does not exist"),
              "name a manifest file; paths are relative to the cluster file");
        }
      }
      if (plugin != NetworkSpec.Plugin.NONE) {
        yaml.error(
            value,
            "is only for a pod network that replaces flannel, and needs plugin: none",
            "if these manifests install a pod network, set network.plugin to none. Otherwise"
                + " remove them here and apply them with kubectl");
      }
    }
    if (isRead) {
      checkNetworks(network, its, pods, services, nodes);
      checkWidths(its, "pods", pods, plugin);
      checkWidths(its, "services", services, plugin);
      checkRoom(entries, its, pods, plugin, nodes.size());
    }
    String dnsDomain = NetworkSpec.DEFAULT_DNS_DOMAIN;
    for (Value value : optional(its, "dnsDomain").stream().toList()) {
      String text = yaml.text(value).orElse(dnsDomain);
      if (!HostNames.isDnsName(text)) {
        yaml.error(
            value,
            "\"" + text + "\" is not a lower-case DNS name",
            "the usual is cluster.local, without a final dot");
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
    pods.all().forEach(cidr -> clash(its, "pods", cidr, nodes));
    services.all().forEach(cidr -> clash(its, "services", cidr, nodes));
  }

  /** Another pod network may assign addresses itself, so too little room is only a warning then. */
  private void checkRoom(
      Map<String, Value> entries,
      Map<String, Value> its,
      Networks pods,
      NetworkSpec.Plugin plugin,
      int nodes) {
    for (Cidr cidr : pods.all()) {
      int room = 1 << Math.clamp(nodePrefix(cidr) - cidr.prefix(), 0, 16);
      if (nodes <= room || cidr.prefix() > narrowest("pods", cidr, plugin)) {
        continue;
      }
      Value at =
          optional(its, "pods")
              .or(() -> optional(entries, "network"))
              .or(() -> optional(entries, "workers"))
              .or(() -> optional(entries, "masters"))
              .orElseThrow();
      String what =
          "%s has room for %d %s, a /%d each; the file has %d"
              .formatted(cidr, room, room == 1 ? "node" : "nodes", nodePrefix(cidr), nodes);
      if (plugin == NetworkSpec.Plugin.NONE) {
        yaml.warning(
            at,
            what,
            "the other nodes get no podCIDR, so your pod network must assign addresses itself");
      } else if (entries.containsKey("network")) {
        yaml.error(at, what, "choose a wider network");
      } else {
        // files without the key have always been accepted
        yaml.warning(at, what, "pods cannot run on the other nodes: set a wider network.pods");
      }
    }
  }

  /** The part of the pod network that kube-controller-manager assigns to each node. */
  private static int nodePrefix(Cidr pods) {
    return pods.isIpv6() ? 64 : 24;
  }

  private static int narrowest(String key, Cidr cidr, NetworkSpec.Plugin plugin) {
    return key.equals("pods") && plugin == NetworkSpec.Plugin.NONE
        ? nodePrefix(cidr)
        : Widths.of(key, cidr).narrowest();
  }

  private void checkWidths(
      Map<String, Value> its, String key, Networks networks, NetworkSpec.Plugin plugin) {
    for (Value value : optional(its, key).stream().toList()) {
      for (Cidr cidr : networks.all()) {
        Widths widths = Widths.of(key, cidr);
        int narrowest = narrowest(key, cidr, plugin);
        String advice = "the usual is " + widths.usual();
        if (cidr.prefix() < widths.widest()) {
          yaml.error(
              value,
              "%s is wider than /%d, the widest network of %s that kubeadm accepts"
                  .formatted(cidr, widths.widest(), key),
              advice);
        } else if (cidr.prefix() > narrowest) {
          String why =
              key.equals("services")
                  ? "kubeadm requires at least 10 Service addresses"
                  : plugin == NetworkSpec.Plugin.NONE
                      ? "kubeadm requires room for one node's /" + nodePrefix(cidr)
                      : "flannel requires room for four nodes with a /%d each"
                          .formatted(nodePrefix(cidr));
          yaml.error(value, "%s is narrower than /%d: %s".formatted(cidr, narrowest, why), advice);
        }
      }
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
                : Cidr.around(wrong.get())
                    .map(network -> "the host bits must be zero: write " + network)
                    .orElse("for example 10.244.0.0/16"));
      }
    }
    return networks;
  }
}
