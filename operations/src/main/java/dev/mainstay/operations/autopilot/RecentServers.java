package dev.mainstay.operations.autopilot;

import dev.mainstay.cluster.logbook.Logbook;
import dev.mainstay.features.autopilot.replacement.AppliedSpec;
import dev.mainstay.features.autopilot.scaling.LiveLoad;
import dev.mainstay.features.servers.Inventory;
import dev.mainstay.features.servers.Prices;
import dev.mainstay.features.servers.providers.Provider;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.servers.LocateNodes;
import dev.mainstay.operations.servers.ProvidedCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Mutable: what the provider has reported recently. Each round would otherwise use up its rate
 * limit.
 */
final class RecentServers {
  private static final Duration PRICES = Duration.ofMinutes(2);

  private long sequence = -1;
  private Prices prices = new Prices(List.of());
  private Instant pricesUntil = Instant.MIN;

  /** {@code applied} and {@code logbook} are the current ones of {@code cluster}. */
  LiveLoad.Servers of(ManagedCluster cluster, ClusterSpec applied, Logbook logbook) {
    ProvidedCluster provided =
        ProvidedCluster.of(cluster)
            .orElseThrow(() -> AppliedSpec.pendingEdit("the key `provider`"));
    // Another run may have changed the servers or the groups.
    if (sequence != logbook.sequence()) {
      sequence = logbook.sequence();
      provided.expire();
      pricesUntil = Instant.MIN;
    }
    return new LiveLoad.Servers() {
      @Override
      public Provider provider() {
        return provided.provider();
      }

      @Override
      public Inventory inventory() throws InterruptedException {
        return provided.recentInventory(LocateNodes.WHILE_WATCHING);
      }

      @Override
      public Prices prices() throws InterruptedException {
        if (cluster.clock().instant().isAfter(pricesUntil)) {
          prices = Prices.query(provided.provider(), applied);
          pricesUntil = cluster.clock().instant().plus(PRICES);
        }
        return prices;
      }
    };
  }
}
