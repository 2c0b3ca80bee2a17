package dev.mainstay.cluster.objects;

import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The result of a query: for each object that was asked for, its live form if it exists. */
public record LiveObjects(Map<ObjectId, Optional<KubeObject>> byId) {
  public LiveObjects {
    byId = Map.copyOf(byId);
  }

  /** Empty only if the object is known to be absent. */
  public Optional<KubeObject> find(KubeObject manifest) {
    return Objects.requireNonNull(byId.get(manifest.id()), () -> manifest + " was not queried");
  }
}
