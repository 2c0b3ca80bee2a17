package dev.mainstay.cluster.checks.pods;

import dev.mainstay.cluster.plan.Autonomy;
import dev.mainstay.cluster.plan.ClusterReason;

/** The reasons for repairs of the pod network. Autopilot leaves them to a person's apply. */
public enum RepairReason implements ClusterReason {
  POD_NETWORK_DAMAGED,
  POD_ADDRESSES_LEAKED,
  NAMESERVER_CHANGED;

  @Override
  public Autonomy autonomy() {
    return Autonomy.NEVER;
  }
}
