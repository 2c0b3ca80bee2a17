package dev.mainstay.features.drill;

import dev.mainstay.model.ErrorCode;

/** Error codes for failure drills. */
public enum DrillError implements ErrorCode {
  DRILL_ABORTED,
  DRILL_CLUSTER_UNHEALTHY,
  DRILL_QUORUM_AT_RISK,
  DRILL_RECOVERY_INCOMPLETE,
  DRILL_SETUP_FAILED,
  DRILL_TARGET_INVALID,
  FAULT_NOT_REVERTED
}
