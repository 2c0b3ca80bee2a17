package dev.mainstay.cluster.nodes.upgrade;

import dev.mainstay.model.ErrorCode;

/** Error codes for upgrades and reboots. */
public enum UpgradeError implements ErrorCode {
  BACKUP_VERSION_MISMATCH,
  DOWNGRADE_NOT_SUPPORTED,
  EARLIER_NODE_FAILED,
  REBOOT_NOT_POSSIBLE,
  REBOOT_REQUIRED,
  REBOOT_TIMED_OUT,
  REMOVED_API_IN_USE,
  UPGRADE_DURING_REPLACEMENT,
  UPGRADE_NEEDS_ALL_MASTERS,
  UPGRADE_NEEDS_DISK_SPACE,
  UPGRADE_PATH_UNAVAILABLE,
  VERSION_SKEW_TOO_LARGE
}
