package dev.mainstay.features.autopilot.instance;

import dev.mainstay.model.ErrorCode;

/** Error codes for autopilot on the masters. */
public enum InstanceError implements ErrorCode {
  AUTOPILOT_SHARES_SECRETS,
  AUTOPILOT_NOT_UPDATED,
  AUTOPILOT_NOT_RUNNING,
  AUTOPILOT_KEYS_DIFFER
}
