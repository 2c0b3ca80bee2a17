package dev.mainstay.cluster.network.firewall;

import dev.mainstay.model.ErrorCode;

/** Error codes for the firewall. */
public enum FirewallError implements ErrorCode {
  FIREWALL_CLOSES_PORTS,
  FIREWALL_OFF_ON_PUBLIC_ADDRESS,
  FIREWALL_REFUSES_SOURCE,
  FIREWALL_RULES_MISSING,
  FIREWALL_RULES_STALE
}
