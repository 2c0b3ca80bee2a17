package dev.mainstay.features.volumes.rebuild;

import dev.mainstay.model.ErrorCode;

/** Error codes for the rebuild of a lost cluster. */
public enum RebuildError implements ErrorCode {
  REBUILD_BACKUP_DAMAGED,
  REBUILD_CLAIM_WAITS,
  REBUILD_CLUSTER_RUNNING,
  REBUILD_DATA_INCOMPLETE,
  REBUILD_HOST_UNKNOWN,
  REBUILD_PODS_NOT_READY,
  REBUILD_UNFINISHED;

  @Override
  public boolean concernsOnlyWorkloads() {
    return true;
  }
}
