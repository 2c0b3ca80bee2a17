package dev.mainstay.model;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A DNS server to which CoreDNS forwards queries. */
public record Nameserver(Address address, int port) {
  private static final int DNS_PORT = 53;
  private static final Pattern WITH_PORT =
      Pattern.compile("(?:([0-9.]+)|\\[([^\\]]*:[^\\]]*)]):([1-9][0-9]{0,4})");

  /**
   * Reads {@code 10.0.0.53}, {@code 10.0.0.53:5353}, {@code fd00::53} or {@code [fd00::53]:5353}.
   */
  public static Optional<Nameserver> parse(String text) {
    Matcher withPort = WITH_PORT.matcher(text);
    if (!withPort.matches()) {
      return Address.parse(text).map(address -> new Nameserver(address, DNS_PORT));
    }
    int port = Integer.parseInt(withPort.group(3));
    return Address.parse(withPort.group(withPort.group(1) == null ? 2 : 1))
        .filter(_ -> port <= 65_535)
        .map(address -> new Nameserver(address, port));
  }

  /** The form that both the cluster file and a Corefile accept. */
  @Override
  public String toString() {
    return port == DNS_PORT ? address.toString() : address.withPort(port);
  }
}
