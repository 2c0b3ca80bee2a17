package dev.mainstay.cluster.failover;

import dev.mainstay.engine.Reason;

/** Why a plan changes the verdict on a node. */
enum FailoverReason implements Reason {
  /** The user confirms that a machine is off. */
  FENCE_ASKED,
  /** A Node has the taints of a verdict that no master would revert. */
  VERDICT_OBSOLETE
}
