package dev.mainstay.features.autopilot;

import dev.mainstay.cluster.plan.Autonomy;
import dev.mainstay.cluster.plan.ClusterReason;

/** The reasons for autopilot's own steps. */
public enum AutopilotReason implements ClusterReason {
  LOGBOOK_DIFFERS,
  NODE_RETIRED,
  NODE_DEAD,
  INSTANCE_DIFFERS,
  MAINTENANCE_DUE;

  @Override
  public Autonomy autonomy() {
    return Autonomy.ALWAYS;
  }
}
