package dev.mainstay.playground;

import dev.mainstay.model.Address;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Role;

/** The current state of one playground host. */
public record PlaygroundHost(NodeName name, Role role, Address address, HostState state) {
  /** Its other address, where this machine has IPv6. */
  public Address ipv6() {
    return Subnets.ipv6(address);
  }

  /** Whether {@code other} is one of its addresses. */
  public boolean isAt(Address other) {
    return other.equals(address) || other.equals(ipv6());
  }
}
