package dev.mainstay.operations;

import dev.mainstay.features.servers.providers.Provider;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.servers.ProvidedCluster;
import java.util.Optional;

/** The real apply, with a provider that no cluster file can name. */
public final class WithProvider {
  private WithProvider() {}

  public static ApplyOperation apply(
      ManagedCluster cluster, Provider provider, ApplyRequest request) {
    return new ApplyOperation(
        cluster, Optional.of(new ProvidedCluster(cluster, provider)), request, "apply");
  }
}
