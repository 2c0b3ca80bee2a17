package dev.mainstay.cluster.failover;

import dev.mainstay.model.ErrorCode;

/** Error codes for dead nodes and fencing. */
public enum FailoverError implements ErrorCode {
  FAILOVER_KEYS_IGNORED,
  FENCE_NEEDS_API,
  FENCE_TARGET_RUNNING,
  FENCE_TARGET_UNKNOWN,
  FENCING_ENABLED,
  FENCING_FAILED,
  FENCING_LIMIT_REACHED,
  FENCING_PAUSE_UNSUPPORTED,
  FENCING_PAUSED,
  FENCING_WITHHELD,
  NODE_CONTROLLER_FAILING,
  NODE_DECLARED_DEAD,
  NODE_FENCED,
  NODE_RETURNED,
  NODE_WITHOUT_VERDICT
}
