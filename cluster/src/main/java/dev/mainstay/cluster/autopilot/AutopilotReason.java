package dev.mainstay.cluster.autopilot;

import dev.mainstay.engine.Reason;

/** The reasons for autopilot's own steps. */
public enum AutopilotReason implements Reason {
  LOGBOOK_DIFFERS,
  NODE_RETIRED,
  NODE_DEAD,
  MAINTENANCE_DUE
}
