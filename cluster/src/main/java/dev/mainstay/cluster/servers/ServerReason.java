package dev.mainstay.cluster.servers;

import dev.mainstay.cluster.plan.Autonomy;
import dev.mainstay.cluster.plan.ClusterReason;

/** The reasons for steps at a provider. */
public enum ServerReason implements ClusterReason {
  SERVER_MISSING,
  SERVER_OUTDATED,
  SERVER_UNWANTED,
  PROVIDER_DIFFERS;

  @Override
  public Autonomy autonomy() {
    return Autonomy.NEVER;
  }
}
