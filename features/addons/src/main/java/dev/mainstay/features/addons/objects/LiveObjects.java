package dev.mainstay.features.addons.objects;

import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.api.ObjectId;
import dev.mainstay.model.Failure;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The result of a query: for each object that was asked for, its live form if it exists.
 *
 * @param unknown why the other objects could not be read
 */
public record LiveObjects(
    Map<ObjectId, Optional<KubeObject>> byId, Map<ObjectId, Failure> unknown) {
  public LiveObjects {
    byId = Map.copyOf(byId);
    unknown = Map.copyOf(unknown);
  }

  /**
   * Empty only if the object is known to be absent. Throws its {@link Failure} if it is unknown.
   */
  public Optional<KubeObject> find(KubeObject manifest) {
    Failure failure = unknown.get(manifest.id());
    if (failure != null) {
      throw failure;
    }
    return Objects.requireNonNull(byId.get(manifest.id()), () -> manifest + " was not queried");
  }
}
