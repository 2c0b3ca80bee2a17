package dev.mainstay.operations.servers;

import dev.mainstay.operations.run.ManagedCluster;
import java.time.Duration;

/** Finds the nodes of a cluster with a provider, whose file has only their number. */
public final class LocateNodes {
  /** A process that watches a cluster must not use up the provider's rate limit. */
  public static final Duration WHILE_WATCHING = Duration.ofSeconds(30);

  private LocateNodes() {}

  /**
   * {@code cluster} with the current nodes of its groups, if it has a provider. Every operation
   * needs this, except for an apply and a destruction.
   *
   * @param maxAge how long an earlier result on this machine is reused
   */
  public static ManagedCluster of(ManagedCluster cluster, Duration maxAge) {
    return ProvidedCluster.of(cluster).map(provided -> provided.located(maxAge)).orElse(cluster);
  }
}
