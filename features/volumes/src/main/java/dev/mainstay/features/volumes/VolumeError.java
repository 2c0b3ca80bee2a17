package dev.mainstay.features.volumes;

import dev.mainstay.model.ErrorCode;

/** Error codes for the volumes of the add-on local-storage. */
public enum VolumeError implements ErrorCode {
  /** An annotation of a claim or of its StorageClass has an invalid value. Correct it. */
  VOLUME_ANNOTATION_INVALID,
  VOLUME_BACKUP_AMBIGUOUS,
  VOLUME_BACKUP_FAILED,
  VOLUME_BACKUP_MISSING,
  /**
   * A volume has no recent backup. Check that its node is running, and run {@code mainstay volumes
   * backup}.
   */
  VOLUME_BACKUP_OLD,
  VOLUME_BACKUP_PASSWORD_WRONG,
  VOLUME_BACKUP_REPAIRED,
  VOLUME_BACKUP_SETTINGS_INVALID,
  VOLUME_BACKUP_SHRUNK,
  VOLUME_CANNOT_MOVE,
  VOLUME_COPY_KEPT,
  VOLUME_DATA_OUTDATED,
  VOLUME_DIRECTORY_MISSING,
  VOLUME_DIRECTORY_UNNAMED,
  VOLUME_DISK_FULL,
  VOLUME_DISK_LOW,
  VOLUME_NEEDS_REPAIR,
  VOLUME_NOT_FOUND,
  VOLUME_POLICY_BLOCKED,
  VOLUME_TRANSFER_FAILED,
  VOLUME_TRANSFER_UNFINISHED,
  VOLUME_WILL_MOVE
}
