package dev.mainstay.model.file;

import dev.mainstay.model.Address;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.HostNames;
import dev.mainstay.model.NetworkSpec;
import dev.mainstay.model.Networks;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Worded;
import dev.mainstay.model.yaml.YamlFile;
import dev.mainstay.model.yaml.YamlFile.Value;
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
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/**
 * Reads the {@code network} key. The pod and Service networks must not overlap each other or
 * contain a node's address.
 *
 * @param path what a path in the file leads to
 * @param isOnDisk whether the files that it names must exist
 * @param nodeValues where each node stands in the file
 */
record NetworkReader(
    YamlFile yaml, Function<String, Path> path, boolean isOnDisk, Map<NodeName, Value> nodeValues) {

  // IPv6 requires 1280 bytes inside the tunnel, and VXLAN over IPv6 adds 70
  private static final int SMALLEST_IPV6_MTU = 1280;
  private static final int SMALLEST_IPV6_TUNNEL_MTU = 1350;

  /**
   * The prefix lengths that a network may have, according to kubeadm's PodSubnetNodeMaskMaxDiff,
   * MaximumBitsForServiceSubnet and MinimumAddressesInServiceSubnet. The narrowest pod network has
   * room for four nodes, because it cannot be enlarged when nodes are added.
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

  /** Reads the section {@code its} of the file whose top level has {@code entries}. */
  NetworkSpec read(Section entries, Section its, List<NodeSpec> nodes) {
    Optional<Value> network = entries.get("network");

    Optional<Networks> givenPods = its.get("pods").flatMap(this::networks);
    Optional<Networks> givenServices = its.get("services").flatMap(this::networks);
    boolean isRead =
        its.has("pods") == givenPods.isPresent()
            && its.has("services") == givenServices.isPresent();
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
    NetworkSpec.Plugin plugin = plugin(its);
    List<Path> manifests = manifests(its, plugin);
    if (isRead) {
      checkNetworks(network, its, pods, services, nodes);
      checkWidths(its, "pods", pods, plugin);
      checkWidths(its, "services", services, plugin);
      checkRoom(entries, its, pods, plugin, nodes.size());
    }
    String dnsDomain = NetworkSpec.DEFAULT_DNS_DOMAIN;
    for (Value value : its.get("dnsDomain").stream().toList()) {
      String text = yaml.text(value).orElse(dnsDomain);
      if (!HostNames.isDnsName(text)) {
        yaml.error(
            ClusterFileError.INVALID_NAME,
            value,
            "\"" + text + "\" is not a lower-case DNS name",
            "Use a name such as cluster.local, without a trailing dot.");
      }
      dnsDomain = text;
    }
    NetworkSpec.Backend backend = backend(its, plugin);
    int smallestIpv6Mtu =
        backend == NetworkSpec.Backend.HOST_GW ? SMALLEST_IPV6_MTU : SMALLEST_IPV6_TUNNEL_MTU;
    OptionalInt mtu =
        (pods.of(true).isPresent() ? its.number("mtu", smallestIpv6Mtu) : its.number("mtu"))
            .stream().mapToInt(Integer::intValue).findFirst();
    return new NetworkSpec(
        pods,
        services,
        dnsDomain,
        plugin,
        manifests,
        mtu,
        backend,
        policies(its, plugin),
        hasKubeProxy(entries, plugin),
        new DnsReader(yaml, dnsDomain, services).read(entries));
  }

  private NetworkSpec.Plugin plugin(Section its) {
    return its.get("plugin")
        .flatMap(value ->
            yaml.parsed(
                value,
                word -> Worded.find(NetworkSpec.Plugin.values(), word),
                ClusterFileError.INVALID_VALUE,
                word -> "\"" + word + "\" is not a supported network plugin",
                "Use `flannel` or `cilium`. For another pod network, use `none` and list its chart"
                    + " or manifests under `addons`."))
        .orElse(NetworkSpec.Plugin.FLANNEL);
  }

  private List<Path> manifests(Section its, NetworkSpec.Plugin plugin) {
    List<Path> manifests = new ArrayList<>();
    for (Value value : its.get("manifests").stream().toList()) {
      for (Value item : yaml.items(value)) {
        Optional<Path> file = yaml.text(item).map(path);
        file.ifPresent(manifests::add);
        if (isOnDisk && file.isPresent() && !Files.isRegularFile(file.get())) {
          yaml.error(
              ClusterFileError.REFERENCED_FILE_UNUSABLE,
              item,
              file.get() + (Files.isDirectory(file.get()) ? " is a directory" : " does not exist"),
              "Specify a manifest file. Paths are relative to the cluster file.");
        }
      }
      if (plugin != NetworkSpec.Plugin.NONE) {
        yaml.error(
            ClusterFileError.MANIFESTS_NEED_PLUGIN_NONE,
            value,
            "this key is only for a pod network that you provide, and requires `plugin: none`",
            "Move these manifests to `addons`, as in `addons: {mine: {manifests: PATH}}`. Set"
                + " network.plugin to none only if they install a pod network.");
      }
    }
    return manifests;
  }

  /**
   * Whether {@code value} is a scalar such as {@code none}, as opposed to a mapping of settings.
   */
  static boolean isWord(Value value) {
    return value.node() instanceof ScalarNode scalar && !scalar.getTag().equals(Tag.NULL);
  }

  private NetworkSpec.Backend backend(Section its, NetworkSpec.Plugin plugin) {
    Optional<NetworkSpec.Backend> backend = its.choice("backend", NetworkSpec.Backend.values());
    if (backend.isPresent() && plugin != NetworkSpec.Plugin.FLANNEL) {
      yaml.error(
          ClusterFileError.KEY_NEEDS_FLANNEL,
          its.get("backend").orElseThrow(),
          "this key configures flannel, but the network plugin is " + plugin.word(),
          "Remove the key.");
    }
    return backend.orElse(NetworkSpec.Backend.VXLAN);
  }

  private boolean policies(Section its, NetworkSpec.Plugin plugin) {
    Optional<Boolean> policies = its.bool("policies");
    if (plugin == NetworkSpec.Plugin.NONE && policies.orElse(false)) {
      yaml.warning(
          ClusterFileError.KEY_NEEDS_FLANNEL,
          its.get("policies").orElseThrow(),
          "Mainstay does not enforce NetworkPolicies with `plugin: none`",
          "Remove the key, and make sure that your network plugin enforces them.");
    } else if (plugin == NetworkSpec.Plugin.CILIUM && !policies.orElse(true)) {
      yaml.warning(
          ClusterFileError.KEY_NEEDS_FLANNEL,
          its.get("policies").orElseThrow(),
          "Cilium enforces NetworkPolicies regardless of this key",
          "Remove the key.");
    }
    return policies.orElse(false);
  }

  private boolean hasKubeProxy(Section entries, NetworkSpec.Plugin plugin) {
    Optional<Value> value = entries.get("kubeProxy").filter(NetworkReader::isWord);
    if (value.isEmpty()) {
      return true;
    }
    if (!yaml.text(value.get()).equals(Optional.of("none"))) {
      yaml.error(
          ClusterFileError.WRONG_VALUE_TYPE,
          value.get(),
          "must be `none` or a mapping, not " + YamlFile.shown(value.get().node()),
          "Use `kubeProxy: none` to run without kube-proxy, or settings such as `kubeProxy: {mode:"
              + " nftables}`.");
    } else if (plugin == NetworkSpec.Plugin.FLANNEL) {
      yaml.warning(
          ClusterFileError.NO_SERVICE_PROXY,
          value.get(),
          "flannel does not implement Services, so Services and cluster DNS need a replacement for"
              + " kube-proxy",
          "Install a service proxy, for example under `addons`. Otherwise, remove this key or use"
              + " `network.plugin: cilium` before you create the cluster.");
    }
    return false;
  }

  private static Networks usual(String key, Networks like) {
    return new Networks(
        like.all().stream().map(cidr -> Widths.of(key, cidr).usual().first()).toList());
  }

  private void checkNetworks(
      Optional<Value> network,
      Section its,
      Networks pods,
      Networks services,
      List<NodeSpec> nodes) {
    Optional<Value> at = its.get("services").or(() -> its.get("pods")).or(() -> network);
    if (at.isPresent() && !pods.hasFamiliesOf(services)) {
      yaml.error(
          ClusterFileError.IP_FAMILY_MISMATCH,
          at.get(),
          "the pod network ("
              + pods
              + ") and the Service network ("
              + services
              + ") have different IP families",
          "Use IPv4 for both, IPv6 for both, or both families in the same order.");
    } else if (at.isPresent() && pods.overlaps(services)) {
      yaml.error(
          ClusterFileError.NETWORKS_OVERLAP,
          at.get(),
          "the pod network (" + pods + ") and the Service network (" + services + ") overlap",
          "Choose two networks that have no address in common.");
    }
    if (at.isPresent()
        && !nodes.isEmpty()
        && nodes.getFirst().address().isIpv6() != pods.first().isIpv6()) {
      boolean isIpv6 = pods.first().isIpv6();
      yaml.error(
          ClusterFileError.IP_FAMILY_MISMATCH,
          its.get("pods").orElse(at.get()),
          "%s is an %s network, but the nodes have %s addresses"
              .formatted(pods.first(), isIpv6 ? "IPv6" : "IPv4", isIpv6 ? "IPv4" : "IPv6"),
          pods.isDualStack()
              ? "List the network of the nodes' IP family first."
              : "For a dual-stack cluster, specify two networks, with the nodes' IP family first: "
                  + usual(
                      "pods",
                      new Networks(
                          isIpv6
                              ? NetworkSpec.DEFAULT_PODS.first()
                              : NetworkSpec.DEFAULT_IPV6_PODS.first(),
                          pods.first()))
                  + ".");
    }
    pods.all().forEach(cidr -> clash(its, "pods", cidr, nodes));
    services.all().forEach(cidr -> clash(its, "services", cidr, nodes));
  }

  /** Another pod network may assign addresses itself, so too little room is only a warning then. */
  private void checkRoom(
      Section entries, Section its, Networks pods, NetworkSpec.Plugin plugin, int nodes) {
    for (Cidr cidr : pods.all()) {
      int room = 1 << Math.clamp(nodePrefix(cidr) - cidr.prefix(), 0, 16);
      if (nodes <= room || cidr.prefix() > narrowest("pods", cidr, plugin)) {
        continue;
      }
      Value at =
          its.get("pods")
              .or(() -> entries.get("network"))
              .or(() -> entries.get("workers"))
              .or(() -> entries.get("masters"))
              .orElseThrow();
      String what =
          "%s has room for %d %s with a /%d each, but the cluster file has %d nodes"
              .formatted(cidr, room, room == 1 ? "node" : "nodes", nodePrefix(cidr), nodes);
      if (plugin == NetworkSpec.Plugin.NONE) {
        yaml.warning(
            ClusterFileError.POD_NETWORK_TOO_SMALL,
            at,
            what,
            "The remaining nodes get no podCIDR. Make sure that your network plugin assigns pod"
                + " addresses itself.");
      } else if (entries.has("network")) {
        yaml.error(ClusterFileError.POD_NETWORK_TOO_SMALL, at, what, "Choose a larger network.");
      } else {
        // files without the key have always been accepted
        yaml.warning(
            ClusterFileError.POD_NETWORK_TOO_SMALL,
            at,
            what,
            "Pods cannot run on the remaining nodes. Set network.pods to a larger network.");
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

  private void checkWidths(Section its, String key, Networks networks, NetworkSpec.Plugin plugin) {
    for (Value value : its.get(key).stream().toList()) {
      for (Cidr cidr : networks.all()) {
        Widths widths = Widths.of(key, cidr);
        int narrowest = narrowest(key, cidr, plugin);
        String advice =
            "Choose a network within that limit. The default is " + widths.usual() + ".";
        if (cidr.prefix() < widths.widest()) {
          yaml.error(
              ClusterFileError.NETWORK_SIZE_UNSUPPORTED,
              value,
              "%s is too large: the largest network that kubeadm accepts for %s is a /%s"
                  .formatted(cidr, key, widths.widest()),
              advice);
        } else if (cidr.prefix() > narrowest) {
          String why =
              key.equals("services")
                  ? "kubeadm requires at least 10 Service addresses"
                  : plugin == NetworkSpec.Plugin.NONE
                      ? "kubeadm requires room for one node's /" + nodePrefix(cidr)
                      : "%s requires room for four nodes with a /%d each"
                          .formatted(plugin.word(), nodePrefix(cidr));
          yaml.error(
              ClusterFileError.NETWORK_SIZE_UNSUPPORTED,
              value,
              "%s is too small (the smallest allowed network is a /%d): %s"
                  .formatted(cidr, narrowest, why),
              advice);
        }
      }
    }
  }

  /** Says once that {@code cidr}, the value of {@code key} or its default, holds hosts. */
  private void clash(Section its, String key, Cidr cidr, List<NodeSpec> nodes) {
    for (NodeSpec node : nodes) {
      if (cidr.contains(node.address())) {
        yaml.error(
            ClusterFileError.NETWORKS_OVERLAP,
            its.get(key).orElseGet(() -> Objects.requireNonNull(nodeValues.get(node.name()))),
            "the network for %s (%s) contains %s, the address of %s"
                .formatted(key, cidr, node.address(), node.name()),
            "Set network." + key + " to a range outside the network of the hosts.");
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
            ClusterFileError.INVALID_CIDR,
            value,
            text.get() + " must be a single network, or one IPv4 and one IPv6 network",
            "For a dual-stack cluster, use a list such as [10.244.0.0/16, \"fd00:10:244::/56\"].");
      } else {
        yaml.error(
            ClusterFileError.INVALID_CIDR,
            value,
            "\"" + wrong.get() + "\" is not an IP network in CIDR notation",
            Address.parse(wrong.get()).isPresent()
                ? "Add the prefix length, as in 10.244.0.0/16."
                : Cidr.around(wrong.get())
                    .map(network -> "The host bits must be zero. Use " + network + ".")
                    .orElse("Use a network such as 10.244.0.0/16."));
      }
    }
    return networks;
  }
}
