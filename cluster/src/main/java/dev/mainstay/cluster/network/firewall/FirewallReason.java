package dev.mainstay.cluster.network.firewall;

import dev.mainstay.cluster.plan.Autonomy;
import dev.mainstay.cluster.plan.ClusterReason;

/** Why a plan changes the addresses that a firewall accepts. */
enum FirewallReason implements ClusterReason {
  /** Nodes move or leave. The steps that do so have their own reasons. */
  PEERS_CHANGE;

  @Override
  public Autonomy autonomy() {
    return Autonomy.ALWAYS;
  }
}
