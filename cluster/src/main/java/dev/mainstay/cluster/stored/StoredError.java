package dev.mainstay.cluster.stored;

import dev.mainstay.model.ErrorCode;

/** Error codes for the stored configuration. */
public enum StoredError implements ErrorCode {
  HOST_RESPONSE_INVALID,
  NOT_A_MASTER,
  STORED_CONFIGURATION_DAMAGED,
  STORED_CONFIGURATION_TOO_NEW,
  STORED_CONFIGURATION_UNAVAILABLE
}
