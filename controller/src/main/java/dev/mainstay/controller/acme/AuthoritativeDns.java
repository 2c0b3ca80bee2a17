package dev.mainstay.controller.acme;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Looks up a name at the nameservers of its zone, which have no cache.
 *
 * @param resolvers those that find the nameservers
 */
record AuthoritativeDns(List<InetAddress> resolvers) {
  private static final int MAX_SERVERS = 3;

  /** Uses the resolvers of this host. */
  static AuthoritativeDns ofHost() {
    try {
      return new AuthoritativeDns(
          Files.readAllLines(Path.of("/etc/resolv.conf")).stream()
              .map(line -> line.strip().split("\\s+", -1))
              .filter(words -> words.length > 1 && words[0].equals("nameserver"))
              .flatMap(words -> resolve(words[1]))
              .toList());
    } catch (IOException unreadable) {
      return new AuthoritativeDns(List.of());
    }
  }

  /** Empty if {@code domain} has none, or if no nameserver responds. */
  List<InetAddress> addresses(String domain) {
    for (InetAddress server : nameservers(domain)) {
      Optional<DnsAnswer> ipv4 =
          DnsAnswer.query(server, domain, DnsAnswer.A).filter(DnsAnswer::isAuthoritative);
      if (ipv4.isPresent()) {
        return Stream.concat(
                ipv4.stream(), DnsAnswer.query(server, domain, DnsAnswer.AAAA).stream())
            .flatMap(answer ->
                answer.addresses().isEmpty()
                    ? answer.aliases().stream().flatMap(alias -> resolve(alias + "."))
                    : answer.addresses().stream())
            .toList();
      }
    }
    return List.of();
  }

  /** The addresses of the nameservers of the closest zone. */
  private List<InetAddress> nameservers(String domain) {
    for (String zone = domain; zone.contains("."); zone = zone.substring(zone.indexOf('.') + 1)) {
      Optional<DnsAnswer> answer = queryNameservers(zone);
      if (answer.isEmpty()) {
        break;
      }
      // For an alias, a resolver reports the nameservers of its target.
      if (answer.get().aliases().isEmpty() && !answer.get().nameservers().isEmpty()) {
        return answer.get().nameservers().stream()
            .flatMap(name -> resolve(name + ".").limit(1))
            .limit(MAX_SERVERS)
            .toList();
      }
    }
    return List.of();
  }

  private Optional<DnsAnswer> queryNameservers(String zone) {
    return resolvers.stream()
        .limit(MAX_SERVERS)
        .flatMap(resolver -> DnsAnswer.query(resolver, zone, DnsAnswer.NS).stream())
        .findFirst();
  }

  private static Stream<InetAddress> resolve(String name) {
    try {
      return Stream.of(InetAddress.getAllByName(name));
    } catch (UnknownHostException unknown) {
      return Stream.empty();
    }
  }
}
