package dev.mainstay.cluster.upkeep;

import dev.mainstay.model.ErrorCode;

/** Error codes for the work that nodes do by themselves. */
public enum UpkeepError implements ErrorCode {
  AUTOMATIC_RENEWAL_FAILING,
  SELF_REPAIR_CONFLICT
}
