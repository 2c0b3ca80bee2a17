package dev.mainstay.features.servers;

import dev.mainstay.cluster.plan.Autonomy;
import dev.mainstay.cluster.plan.ClusterReason;

/** The reasons for steps at a provider. */
public enum ServerReason implements ClusterReason {
  SERVER_MISSING,
  SERVER_OUTDATED,
  SERVER_UNWANTED,
  PROVIDER_DIFFERS,
  SSH_KEYS_DIFFER;

  @Override
  public Autonomy autonomy() {
    return Autonomy.NEVER;
  }
}
