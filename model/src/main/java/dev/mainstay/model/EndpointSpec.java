package dev.mainstay.model;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The API addresses for people. Nodes never use them.
 *
 * @param external a load balancer or a DNS name that the user provides
 * @param virtualIp an address that one healthy master holds
 */
public record EndpointSpec(Optional<HostAndPort> external, Optional<Address> virtualIp) {
  public static final EndpointSpec NONE = new EndpointSpec(Optional.empty(), Optional.empty());

  /** The port of every API server. */
  public static final int API_PORT = 6443;

  /** {@code host} is a lower-case DNS name, or an IP address in canonical form. */
  public record HostAndPort(String host, int port) {
    /** As in a URL: an IPv6 address is in brackets. */
    @Override
    public String toString() {
      return Address.parse(host).map(Address::inUrl).orElse(host) + ":" + port;
    }
  }

  /** Where clients reach the API through the virtual IP. */
  public Optional<HostAndPort> virtual() {
    return virtualIp.map(address -> new HostAndPort(address.value(), API_PORT));
  }

  /** The names and addresses that the API server certificate must include. */
  List<String> hosts() {
    return Stream.concat(external.stream(), virtual().stream()).map(HostAndPort::host).toList();
  }
}
