package dev.mainstay.model.file;

import static dev.mainstay.model.file.Key.key;

import dev.mainstay.model.AddonSource;
import dev.mainstay.model.AddonSpec;
import dev.mainstay.model.Address;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.EndpointSpec;
import dev.mainstay.model.EndpointSpec.HostAndPort;
import dev.mainstay.model.HostNames;
import dev.mainstay.model.NetworkSpec;
import dev.mainstay.model.Networks;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.yaml.YamlFile;
import dev.mainstay.model.yaml.YamlFile.Value;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Declares and reads {@code externalEndpoint} and {@code virtualIP}. */
record EndpointKeys(
    YamlFile yaml, List<NodeSpec> nodes, NetworkSpec network, List<AddonSpec> addons) {
  private static final Pattern HOST_AND_PORT =
      Pattern.compile("(?:\\[(?<ipv6>.*:.*)]|(?<host>[^:]+))(?::(?<port>\\d{1,5}))?");
  private static final int MAX_PORT = 65_535;

  private static final Key<ClusterSpec> EXTERNAL =
      key(
              "externalEndpoint",
              Type.json("`HOST` or `HOST:PORT`", "string"),
              "The address of [your own load"
                  + " balancer](../tasks/api-address.md#use-your-own-load-balancer) for the"
                  + " Kubernetes API, or a DNS name that resolves to the masters. The port defaults"
                  + " to 6443. Nodes never use this address.")
          .elsewhereCalled(
              "controlplaneendpoint", "apiendpoint", "externaladdress", "endpoint", "loadbalancer")
          .example("externalEndpoint: k8s.example.com:6443")
          .onChange(
              "The API server certificate is reissued for the new name, on one master at a time."
                  + " Run `mainstay kubeconfig` again to get a context for the new address.")
          .storedAs(spec -> spec.endpoints().external().map(EndpointSpec.HostAndPort::toString));

  private static final Key<ClusterSpec> VIRTUAL_IP =
      key(
              "virtualIP",
              Type.json("IP address", "string"),
              "An unused address in the subnet of the masters. A master whose API server is ready"
                  + " [holds this address](../tasks/api-address.md#use-a-virtual-ip). Nodes never"
                  + " use it.")
          .elsewhereCalled("vip", "floatingip", "kubevip", "keepalived")
          .example("virtualIP: 192.0.2.10")
          .onChange(
              "The API server certificate is reissued for the new address, and the masters release"
                  + " the old address. No API server restarts. Run `mainstay kubeconfig` again to"
                  + " get a context for the new address.")
          .storedAs(spec -> spec.endpoints().virtualIp().map(Address::value));

  static final List<Key<ClusterSpec>> ALL = List.of(EXTERNAL, VIRTUAL_IP);

  EndpointSpec read(Section top) {
    return new EndpointSpec(
        top.get("externalEndpoint").flatMap(this::external),
        top.get("virtualIP").flatMap(this::virtualIp));
  }

  private Optional<HostAndPort> external(Value value) {
    return yaml.parsed(
        value,
        EndpointKeys::parse,
        ClusterFileError.INVALID_ADDRESS,
        text -> "\"" + text + "\" is not a DNS name or an IP address with an optional port",
        "Use a value such as k8s.example.com:6443 or \"[2001:db8::10]:6443\", without a scheme or"
            + " a path.");
  }

  private static Optional<HostAndPort> parse(String text) {
    // An IPv6 address needs brackets only if a port follows.
    Matcher parts = HOST_AND_PORT.matcher(Address.parse(text).map(Address::inUrl).orElse(text));
    if (!parts.matches()) {
      return Optional.empty();
    }
    int port =
        parts.group("port") == null ? EndpointSpec.API_PORT : Integer.parseInt(parts.group("port"));
    String host =
        Objects.requireNonNullElse(parts.group("host"), parts.group("ipv6"))
            .toLowerCase(Locale.ROOT);
    return Address.parse(host)
        .filter(Address::isOfAHost)
        .map(Address::value)
        .or(() -> Optional.of(host).filter(HostNames::isDnsName).filter(HostNames::isNameOrAlias))
        .filter(_ -> port > 0 && port <= MAX_PORT)
        .map(valid -> new HostAndPort(valid, port));
  }

  private Optional<Address> virtualIp(Value value) {
    Optional<Address> address =
        yaml.parsed(
            value,
            text -> Address.parse(text).filter(it -> it.isOfAHost() && !it.isLoopback()),
            ClusterFileError.INVALID_ADDRESS,
            text -> "\"" + text + "\" is not an IP address that a host can have",
            "Use an unused address in the subnet of the masters, without a port or a prefix length."
                + " For a DNS name, set `externalEndpoint`.");
    address.ifPresent(it -> check(value, it));
    return address;
  }

  private void check(Value value, Address address) {
    if (nodes.stream()
        .anyMatch(
            node -> node.address().isOfAHost() && node.address().isIpv6() != address.isIpv6())) {
      yaml.error(
          ClusterFileError.IP_FAMILY_MISMATCH,
          value,
          "the virtual IP is not in the IP family of the nodes",
          "Use an unused address in the subnet of the masters.");
    }
    owner(address)
        .ifPresent(owner ->
            yaml.error(
                ClusterFileError.NETWORKS_OVERLAP,
                value,
                address + " is " + owner,
                "Use an address in the subnet of the masters that nothing else uses."));
  }

  /** What else in the cluster file uses {@code address}. */
  private Optional<String> owner(Address address) {
    return Stream.of(
            nodes.stream()
                .filter(node -> node.address().equals(address))
                .map(node -> "the address of node " + node.name()),
            containing(network.pods(), address).map(cidr -> "in the pod network " + cidr),
            containing(network.services(), address).map(cidr -> "in the Service network " + cidr),
            addons.stream()
                .flatMap(addon ->
                    addon.source() instanceof AddonSource.BuiltIn builtIn
                        ? builtIn.addresses().stream()
                        : Stream.empty())
                .filter(range -> range.contains(address))
                .map(range -> "in the range " + range + " of the add-on load-balancer"))
        .flatMap(Function.identity())
        .findFirst();
  }

  private static Stream<Cidr> containing(Networks networks, Address address) {
    return networks.of(address.isIpv6()).filter(cidr -> cidr.contains(address)).stream();
  }
}
