package dev.mainstay.cluster.facts;

import dev.mainstay.model.ErrorCode;

/** Error codes for faults of a single host. */
public enum HostError implements ErrorCode {
  DISK_FULL,
  DISK_NEARLY_FULL,
  DRILL_IN_PROGRESS,
  DUPLICATE_STATIC_POD,
  ETCD_CRASHING,
  ETCD_DATA_CORRUPT,
  ETCD_DATA_LOST,
  /** A control plane manifest or the kubelet's configuration was edited by hand. */
  FILE_EDITED_MANUALLY
}
