package dev.mainstay.model;

import java.util.List;
import java.util.Optional;

/**
 * The {@code network.firewall} key.
 *
 * @param enabled empty if the cluster file leaves it to the cluster's default
 * @param allow the sources that are trusted like nodes
 * @param trustsIpv6Subnets whether TCP ports accept each node's whole /64. This follows from the
 *     hosts' addresses, and is not stored.
 */
public record FirewallSpec(Optional<Boolean> enabled, List<Cidr> allow, boolean trustsIpv6Subnets) {
  public static final FirewallSpec DEFAULT = new FirewallSpec(Optional.empty(), List.of(), false);

  public FirewallSpec {
    allow = List.copyOf(allow);
  }

  public boolean isEnabled() {
    return enabled.orElse(false);
  }
}
