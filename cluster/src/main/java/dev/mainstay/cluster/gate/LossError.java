package dev.mainstay.cluster.gate;

import dev.mainstay.model.ErrorCode;

/** Error codes for the loss of data or of a protection. */
public enum LossError implements ErrorCode {
  DATA_WILL_BE_LOST,
  PROTECTION_WILL_BE_LOST,
  /** The plan would lose data, and neither a person nor an option has accepted that. */
  LOSS_NOT_ACCEPTED,
  LOSS_NOT_ANNOUNCED,
  CLAIM_TERMINATING
}
