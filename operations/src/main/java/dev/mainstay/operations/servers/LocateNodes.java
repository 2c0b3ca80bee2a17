package dev.mainstay.operations.servers;

import dev.mainstay.cluster.logbook.Logbook;
import dev.mainstay.cluster.logbook.LogbookCache;
import dev.mainstay.cluster.logbook.LogbookStore;
import dev.mainstay.cluster.logbook.LoggedSpec;
import dev.mainstay.cluster.logbook.Pause;
import dev.mainstay.features.autopilot.instance.Instance;
import dev.mainstay.features.servers.ServerError;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.provider.NodeGroups;
import dev.mainstay.operations.run.ManagedCluster;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;

/** Finds the nodes of a cluster with a provider, whose file has only their number. */
public final class LocateNodes {
  /** A process that watches a cluster must not use up the provider's rate limit. */
  public static final Duration WHILE_WATCHING = Duration.ofSeconds(30);

  private LocateNodes() {}

  /**
   * {@code cluster} with the current nodes of its groups, if it has a provider. Every operation
   * needs this, except for an apply and a destruction.
   *
   * @param maxAge how long an earlier result on this machine is reused. With zero, the provider has
   *     only a few seconds to respond, and it is a failure if no master is known afterwards
   */
  public static ManagedCluster of(ManagedCluster cluster, Duration maxAge) {
    return ProvidedCluster.of(cluster).map(provided -> provided.located(maxAge)).orElse(cluster);
  }

  /**
   * Lets a new instance on a master start from that master's logbook. Its cluster file may name
   * only nodes that have been replaced, and the provider may be down.
   */
  public static void startFrom(ManagedCluster cluster, Instance instance) {
    if (!Files.exists(cluster.home().autopilot())) {
      instance
          .logbook()
          .filter(Logbook::exists)
          .ifPresent(logbook -> {
            ClusterSpec applied = LoggedSpec.decode(logbook);
            ProvidedCluster.of(cluster)
                .ifPresent(
                    provided -> provided.learnFrom(applied, applied.get(NodeGroups.KEY).id()));
            new LogbookCache(cluster.home())
                .write(new LogbookStore.Reading(logbook, Pause.NONE, List.of(), false, List.of()));
          });
    }
  }

  /**
   * Makes this machine remember the nodes that the master at {@code address} knows, so that
   * commands work without the provider.
   */
  public static void through(ManagedCluster cluster, String address) {
    try {
      ProvidedCluster.of(cluster)
          .orElseThrow(() ->
              new Failure.Usage(
                  ServerError.NO_PROVIDER,
                  "--master-address: the cluster file has no provider",
                  "Leave the option out, because the cluster file has the addresses."))
          .learnFrom(address);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
