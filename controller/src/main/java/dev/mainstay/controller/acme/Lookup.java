package dev.mainstay.controller.acme;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/**
 * What a domain resolves to.
 *
 * @param addresses sorted
 * @param error why it has no addresses; otherwise empty
 */
record Lookup(List<String> addresses, String error) {
  /** Looks up all domains in parallel, because each may wait for several timeouts. */
  static Map<String, Lookup> all(List<String> domains, AuthoritativeDns dns) {
    return domains.stream()
        .gather(Gatherers.mapConcurrent(25, domain -> Map.entry(domain, of(domain, dns))))
        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }

  /**
   * The agent usually looks up a name before its record exists. A resolver then remembers for up to
   * an hour that the name is missing, but an ACME server does not.
   */
  private static Lookup of(String domain, AuthoritativeDns dns) {
    try {
      return found(List.of(InetAddress.getAllByName(domain)));
    } catch (UnknownHostException unknown) {
      List<InetAddress> addresses = dns.addresses(domain);
      return addresses.isEmpty()
          ? new Lookup(List.of(), String.valueOf(unknown.getMessage()).replace(domain + ": ", ""))
          : found(addresses);
    }
  }

  private static Lookup found(List<InetAddress> addresses) {
    return new Lookup(
        addresses.stream().map(InetAddress::getHostAddress).distinct().sorted().toList(), "");
  }
}
