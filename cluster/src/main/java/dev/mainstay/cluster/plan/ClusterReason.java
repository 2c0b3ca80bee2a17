package dev.mainstay.cluster.plan;

import dev.mainstay.engine.Reason;

/** A reason for a step that changes a cluster. Every reason in this module implements it. */
public interface ClusterReason extends Reason {
  /** When autopilot may run a step with this reason. */
  Autonomy autonomy();
}
