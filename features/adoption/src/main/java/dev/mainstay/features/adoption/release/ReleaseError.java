package dev.mainstay.features.adoption.release;

import dev.mainstay.model.ErrorCode;

/** Error codes for releasing a cluster. */
public enum ReleaseError implements ErrorCode {
  RELEASE_REFUSED
}
