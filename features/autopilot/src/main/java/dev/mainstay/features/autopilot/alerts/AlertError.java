package dev.mainstay.features.autopilot.alerts;

import dev.mainstay.model.ErrorCode;

/** Error codes for autopilot's alerts. */
public enum AlertError implements ErrorCode {
  ALERTS_NOT_CONFIGURED,
  ALERTS_NOT_SENT,
  ALERT_DELIVERY_FAILED,
  ALERT_URL_INVALID
}
