package dev.mainstay.cluster.logbook;

import dev.mainstay.model.ErrorCode;

/** Error codes for autopilot's record. */
public enum LogbookError implements ErrorCode {
  CLUSTER_FILE_OUTDATED,
  AUTOPILOT_LOGBOOK_UNAVAILABLE,
  AUTOPILOT_LOGBOOK_DAMAGED,
  AUTOPILOT_PENDING_EDIT,
  AUTOPILOT_PAUSED,
  AUTOPILOT_STOPPED,
  AUTOPILOT_UNFINISHED
}
