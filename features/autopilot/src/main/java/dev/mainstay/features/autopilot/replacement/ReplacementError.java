package dev.mainstay.features.autopilot.replacement;

import dev.mainstay.model.ErrorCode;

/** Error codes for missing nodes. */
public enum ReplacementError implements ErrorCode {
  AUTOPILOT_CANNOT_REPLACE,
  AUTOPILOT_NODE_MISSING
}
