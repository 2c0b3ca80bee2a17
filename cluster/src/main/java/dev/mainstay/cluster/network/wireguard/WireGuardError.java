package dev.mainstay.cluster.network.wireguard;

import dev.mainstay.model.ErrorCode;

/** Error codes for the encryption of pod traffic. */
public enum WireGuardError implements ErrorCode {
  POD_TRAFFIC_UNENCRYPTED,
  WIREGUARD_BLOCKED,
  WIREGUARD_DOWN,
  WIREGUARD_IN_USERSPACE,
  WIREGUARD_PEERS_OUTDATED,
  /**
   * A host cannot run WireGuard, or the tunnel would cut off other traffic. The message names the
   * cause. Remove it, or set {@code network.encrypt} to false.
   */
  WIREGUARD_UNSUPPORTED
}
