package dev.mainstay.cluster.rotation;

import dev.mainstay.model.ErrorCode;

/** Error codes for the rotation of CAs. */
public enum RotationError implements ErrorCode {
  CA_ROTATION_NOT_POSSIBLE,
  CA_ROTATION_PAST_ROLLBACK
}
