package dev.mainstay.cluster.addons;

import dev.mainstay.model.ErrorCode;

/** Error codes for add-ons and the stored configuration. */
public enum AddonError implements ErrorCode {
  HOST_RESPONSE_INVALID,
  MANUAL_EDITS_OVERWRITTEN,
  MANUAL_EDITS_UNCHECKED,
  NETWORK_MANIFEST_UNREADABLE,
  NOT_A_MASTER,
  STORED_CONFIGURATION_DAMAGED,
  STORED_CONFIGURATION_TOO_NEW,
  STORED_CONFIGURATION_UNAVAILABLE
}
