package dev.mainstay.model.file;

import static dev.mainstay.model.file.Key.key;

import dev.mainstay.model.Address;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.FirewallSpec;
import java.util.List;
import java.util.Optional;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;

/** Declares and reads the {@code network.firewall} key. */
public final class FirewallKeys {
  private static final List<Key<FirewallSpec>> KEYS =
      List.of(
          key(
                  "allow",
                  Type.listOf("list of IP addresses and networks", Type.STRING),
                  "Other sources that may use the protected ports and route into the pod network,"
                      + " such as an external Prometheus.")
              .storedAs(firewall -> firewall.allow().stream().map(Cidr::toString).toList()));

  public static final FeatureKey<FirewallSpec> FIREWALL =
      key(
              "firewall",
              Type.either(Type.BOOLEAN, Type.mapping(KEYS)),
              "Whether etcd, the kubelets and the pod network [accept only the cluster's own"
                  + " traffic](../tasks/firewall.md). A mapping also turns the firewall on.")
          .defaultRule(
              "`true` for new clusters, and `false` for clusters that were adopted or created"
                  + " without this feature.")
          .example("network:\n  firewall: {allow: [203.0.113.7/32]}")
          .onChange(
              "Mainstay changes the rules on each node. Pods keep running, and open TCP connections"
                  + " stay open.")
          .readAs(
              FirewallSpec.DEFAULT,
              FirewallKeys::read,
              firewall ->
                  firewall.allow().isEmpty() ? firewall.isEnabled() : Key.write(KEYS, firewall));

  private FirewallKeys() {}

  private static Optional<FirewallSpec> read(Section network, String name) {
    return network
        .get(name)
        .map(value -> {
          if (NetworkReader.isWord(value)) {
            return new FirewallSpec(network.bool(name), List.of(), false);
          }
          if (!(value.node() instanceof MappingNode mapping)
              || mapping.getValue().stream().anyMatch(FirewallKeys::isSwitch)) {
            network.error(
                ClusterFileError.INVALID_VALUE,
                name,
                "must be true, false or a mapping with the key allow",
                "Write `firewall: false` or `firewall: {allow: [203.0.113.7/32]}`.");
            return FirewallSpec.DEFAULT;
          }
          Section firewall = network.section(name);
          List<Cidr> allow = sources(firewall);
          allow.stream()
              .filter(source -> source.prefix() == 0)
              .forEach(source ->
                  firewall.warning(
                      ClusterFileError.INVALID_VALUE,
                      "allow",
                      source + " opens etcd, the kubelets and the pod network to everyone",
                      "List only the sources that need them. SSH, the API and node ports need no"
                          + " entry."));
          return new FirewallSpec(Optional.of(true), allow, false);
        });
  }

  /** The key {@code allow} of {@code section}. */
  static List<Cidr> sources(Section section) {
    return section.texts("allow").stream()
        .flatMap(text -> source(section, text).stream())
        .distinct()
        .toList();
  }

  private static Optional<Cidr> source(Section firewall, String text) {
    Optional<Cidr> source =
        Cidr.parse(text)
            .or(() ->
                Address.parse(text).map(address -> new Cidr(address, address.isIpv6() ? 128 : 32)));
    if (source.isEmpty()) {
      firewall.error(
          ClusterFileError.INVALID_CIDR,
          "allow",
          "\"" + text + "\" is not an IP address or network",
          "Use an address such as 203.0.113.7, or a network without host bits such as"
              + " 203.0.113.0/24.");
    }
    return source;
  }

  private static boolean isSwitch(NodeTuple entry) {
    return entry.getKeyNode() instanceof ScalarNode key && key.getValue().startsWith("enable");
  }
}
