package dev.mainstay.playground;

import dev.mainstay.model.Worded;
import java.util.Optional;

/**
 * The IP families that a new cluster file uses for nodes and pods. Hosts have addresses of both
 * families if this machine supports IPv6.
 */
public enum IpFamilies implements Worded {
  IPV4,
  IPV6,
  /** Nodes by IPv4, pods and services by both. */
  DUAL_STACK;

  public static Optional<IpFamilies> of(String word) {
    return Worded.find(values(), word);
  }
}
