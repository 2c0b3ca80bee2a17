package dev.mainstay.cluster.lock;

import dev.mainstay.model.ErrorCode;

/** Error codes for the cluster lock. */
public enum LockError implements ErrorCode {
  CLUSTER_LOCKED,
  CLUSTER_LOCK_LOST,
  LOCK_NEEDS_MAJORITY,
  LOCK_NO_RESPONSE,
  /** Mainstay cannot log in to any master. The message lists their errors. */
  NO_MASTER_REACHABLE
}
