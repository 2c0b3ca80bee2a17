package dev.mainstay.server.notifications;

/** What a webhook can be told about. */
public enum Event {
  /** A cluster is no longer healthy, or is healthy again. */
  DEGRADED,
  RUN_FAILED,
  APPROVAL_NEEDED,
  CERTIFICATE_DUE,
  /** A cluster no longer matches its cluster file. */
  DRIFT,
  /** Autopilot has finished an action, or has a new alert. */
  AUTOPILOT
}
