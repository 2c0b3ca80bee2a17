package dev.mainstay.cluster.volumes;

import dev.mainstay.model.ErrorCode;

/** Error codes for the volumes of the add-on local-storage. */
public enum VolumeError implements ErrorCode {
  VOLUME_ANNOTATION_INVALID,
  VOLUME_BACKUP_AMBIGUOUS,
  VOLUME_BACKUP_FAILED,
  VOLUME_BACKUP_MISSING,
  VOLUME_BACKUP_OLD,
  VOLUME_BACKUP_SETTINGS_INVALID,
  VOLUME_CANNOT_MOVE,
  VOLUME_COPY_KEPT,
  VOLUME_NOT_FOUND,
  VOLUME_POLICY_BLOCKED,
  VOLUME_TRANSFER_FAILED,
  VOLUME_TRANSFER_UNFINISHED,
  VOLUME_WILL_MOVE
}
