package dev.mainstay.cluster.network.wireguard;

import dev.mainstay.cluster.facts.Bindings;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.HostReport;
import dev.mainstay.cluster.facts.TunnelState;
import dev.mainstay.model.Address;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A node as the other nodes' tunnels know it.
 *
 * @param key its public key
 * @param addresses those that its VXLAN packets may have; its tunnel listens on the first
 */
record Peer(String name, String key, List<String> addresses) {

  private static final Pattern KEY = Pattern.compile("[A-Za-z0-9+/]{43}=");

  Peer {
    addresses = List.copyOf(addresses);
  }

  /** Reads a line of a {@link PeerList}; empty if it is invalid. */
  static Optional<Peer> parse(String line) {
    List<String> words = List.of(line.strip().split(" ", -1));
    return words.size() < 3
        ? Optional.empty()
        : of(words.getFirst(), words.get(1), words.stream().skip(2));
  }

  /** Empty if the host has no key yet, or is behind NAT while flannel does not run. */
  static Optional<Peer> of(NodeSpec node, HostFacts host) {
    return of(
        node,
        host.runtime().tunnel(),
        host.bindings().local(),
        host.bindings().second(),
        List.of());
  }

  /** Reads what {@code identity.sh} has printed. */
  static Optional<Peer> of(ClusterSpec spec, NodeSpec node, String output) {
    HostReport lines = HostReport.parse(output);
    Map<String, String> second =
        lines.all("second-address").stream()
            .filter(_ -> spec.network().pods().isDualStack())
            .map(line -> line.split(" ", 2))
            .filter(words -> words.length == 2)
            .collect(Collectors.toMap(words -> words[0], words -> words[1], (first, _) -> first));
    List<String> sources =
        lines.all("default-source").stream()
            .filter(address -> address.contains(":") == node.address().isIpv6())
            .toList();
    return of(
        node, TunnelState.parse(lines), Set.copyOf(lines.all("local-address")), second, sources);
  }

  /** flannel keeps an old address until it restarts, and has none before its first start. */
  private static Optional<Peer> of(
      NodeSpec node,
      TunnelState tunnel,
      Set<String> local,
      Map<String, String> second,
      List<String> defaultSources) {
    String address = node.address().value();
    List<String> flannel = tunnel.flannelAddresses().stream().filter(local::contains).toList();
    List<String> expected =
        local.contains(address)
            ? List.of(address, second.getOrDefault(address, Bindings.NONE))
            : flannel.isEmpty() ? defaultSources : List.of();
    return of(
        node.name().value(), tunnel.key(), Stream.concat(expected.stream(), flannel.stream()));
  }

  /** The text comes from a host or from the API, and goes into the configuration of all tunnels. */
  private static Optional<Peer> of(String name, String key, Stream<String> addresses) {
    List<String> valid =
        addresses
            .flatMap(text -> Address.parse(text).stream())
            .map(Address::value)
            .distinct()
            .toList();
    return NodeName.isValid(name) && KEY.matcher(key).matches() && !valid.isEmpty()
        ? Optional.of(new Peer(name, key, valid))
        : Optional.empty();
  }

  /** Whether this entry already lets all packets of {@code other} through. */
  boolean covers(Peer other) {
    return name.equals(other.name)
        && key.equals(other.key)
        && addresses.getFirst().equals(other.addresses.getFirst())
        && addresses.containsAll(other.addresses);
  }

  String line() {
    return name + " " + key + " " + String.join(" ", addresses);
  }
}
