package dev.mainstay.cluster.failover;

import dev.mainstay.cluster.plan.Autonomy;
import dev.mainstay.cluster.plan.ClusterReason;

/** Why a plan changes the verdict on a node. */
enum FailoverReason implements ClusterReason {
  /** The user confirms that a machine is off. */
  FENCE_ASKED,
  /** A Node has the taints of a verdict that no master would revert. */
  VERDICT_OBSOLETE;

  @Override
  public Autonomy autonomy() {
    return Autonomy.NEVER;
  }
}
