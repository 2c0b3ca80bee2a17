package dev.mainstay.operations;

import dev.mainstay.cluster.providers.Provider;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.servers.ProvidedApply;
import dev.mainstay.operations.servers.ProvidedCluster;

/** The real apply, with a provider that no cluster file can name. */
public final class WithProvider {
  private WithProvider() {}

  public static ProvidedApply apply(
      ManagedCluster cluster, Provider provider, ApplyRequest request) {
    return new ApplyOperation(cluster, request).with(new ProvidedCluster(cluster, provider));
  }
}
