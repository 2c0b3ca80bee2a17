package dev.mainstay.operations;

import dev.mainstay.model.ErrorCode;

/** Error codes of individual operations. */
public enum OperationError implements ErrorCode {
  CLUSTER_FILE_NOT_UPDATED,
  FILE_EXISTS,
  KUBECONFIG_NOT_OURS,
  LOCK_FILE_NOT_WRITABLE,
  NO_SCHEDULABLE_NODES
}
