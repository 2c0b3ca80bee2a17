package dev.mainstay.operations.servers;

import dev.mainstay.features.servers.providers.Provider;
import dev.mainstay.operations.run.ManagedCluster;

/** The real destruction, with a provider that no cluster file can name. */
public final class Destructions {
  private Destructions() {}

  public static DestroyOperation of(
      ManagedCluster cluster, Provider provider, DestroyRequest request) {
    return new DestroyOperation(new ProvidedCluster(cluster, provider), request);
  }
}
