package dev.mainstay.server.autopilot;

import dev.mainstay.model.ErrorCode;

/** Error codes for autopilot in the server. */
public enum WatchError implements ErrorCode {
  AUTOPILOT_RUN_FAILED
}
