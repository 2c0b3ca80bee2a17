package dev.mainstay.cluster.upkeep;

import dev.mainstay.model.ErrorCode;

/** Error codes for the work that nodes do by themselves. */
public enum UpkeepError implements ErrorCode {
  /** A node's last renewal check failed, had to wait, or ran more than an hour ago. */
  AUTOMATIC_RENEWAL_FAILING,
  SELF_REPAIR_CONFLICT
}
