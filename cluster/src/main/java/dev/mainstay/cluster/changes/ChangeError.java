package dev.mainstay.cluster.changes;

import dev.mainstay.model.ErrorCode;

/** Error codes for planning and applying changes. */
public enum ChangeError implements ErrorCode {
  ADMISSION_REJECTS_PODS,
  ALL_MASTERS_LOST,
  DOMAIN_IMMUTABLE,
  INTERMEDIATE_UPGRADE,
  NODE_NOT_IN_FILE,
  /** The plan covers only the first part of the work, for example because the API is down. */
  PLAN_INCOMPLETE,
  PREFLIGHT_FAILED,
  REBOOT_NEEDS_UPGRADE,
  REMOVAL_NOT_CONFIRMED,
  REMOVED_HOST_UNREACHABLE,
  REMOVED_NODE_IN_FILE,
  REQUIRED_PHASE_SKIPPED,
  SETTING_IMMUTABLE,
  UNMANAGED_NODE
}
