package dev.mainstay.cluster.network.wireguard;

import dev.mainstay.cluster.plan.Autonomy;
import dev.mainstay.cluster.plan.ClusterReason;

/** Why a plan changes the tunnel. */
enum WireGuardReason implements ClusterReason {
  /** Nodes join, move or leave, or a tunnel needs a repair. */
  TUNNEL_PEERS_DIFFER,
  /** Encryption is turned on or off. */
  POD_ENCRYPTION_DIFFERS;

  @Override
  public Autonomy autonomy() {
    return this == TUNNEL_PEERS_DIFFER ? Autonomy.ALWAYS : Autonomy.NEVER;
  }
}
