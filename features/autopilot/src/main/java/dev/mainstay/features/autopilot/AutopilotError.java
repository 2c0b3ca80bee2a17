package dev.mainstay.features.autopilot;

import dev.mainstay.model.ErrorCode;

/** Error codes for what autopilot cannot or may not do. */
public enum AutopilotError implements ErrorCode {
  AUTOPILOT_OFF,
  AUTOPILOT_LIMIT_REACHED,
  AUTOPILOT_MAINTENANCE_WAITING,
  AUTOPILOT_PLAN_NOT_ALLOWED,
  AUTOPILOT_RANGE_NOT_ALLOWED,
  AUTOPILOT_DECISION_OUTDATED,
  REPLACED_NODE_KEPT
}
