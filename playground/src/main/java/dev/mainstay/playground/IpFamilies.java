package dev.mainstay.playground;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * The IP families that a new cluster file uses for nodes and pods. Hosts have addresses of both
 * families if this machine supports IPv6.
 */
public enum IpFamilies {
  IPV4,
  IPV6,
  /** Nodes by IPv4, pods and services by both. */
  DUAL_STACK;

  /** {@code ipv4}, {@code ipv6} or {@code dual-stack}. */
  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  public static Optional<IpFamilies> of(String word) {
    return Arrays.stream(values()).filter(each -> each.word().equals(word)).findFirst();
  }
}
