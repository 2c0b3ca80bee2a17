package dev.mainstay.cluster.objects;

import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.ApiResponse;
import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.pipeline.ObjectGroup;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.node.ObjectNode;

/**
 * How a required object differs from its live form in an essential way.
 *
 * @param what a phrase that follows the object's name
 * @param requests those that repair it, provided that {@code wanted} is the complete object
 */
record Defect(KubeObject wanted, Kind kind, String what, List<ApiRequest> requests) {
  enum Kind {
    MISSING,
    /** It must disappear before it can be created again. */
    TERMINATING,
    /** A ConfigMap has lost a key. */
    EMPTIED,
    EDITED
  }

  /** Empty if the object is intact, or if {@code response} leaves its state unknown. */
  static Optional<Defect> of(KubeObject wanted, ApiResponse response) {
    if (response.isNotFound()) {
      return Optional.of(new Defect(wanted, Kind.MISSING, "is missing", List.of(create(wanted))));
    }
    if (!response.isSuccess() || !response.body().has("metadata")) {
      return Optional.empty();
    }
    if (response.body().path("metadata").has("deletionTimestamp")) {
      return Optional.of(new Defect(wanted, Kind.TERMINATING, "is being deleted", List.of()));
    }
    EssentialFields fields = new EssentialFields(wanted, response.body());
    if (fields.differences().isEmpty()) {
      return Optional.empty();
    }
    KubeObject repaired = wanted.with(fields.repaired());
    return Optional.of(
        new Defect(
            wanted,
            fields.hasLostKey() ? Kind.EMPTIED : Kind.EDITED,
            String.join(" and ", fields.differences()),
            fields.needsRecreation()
                ? List.of(
                    ApiRequest.delete(LiveObject.kind(wanted), wanted.with(response.body())),
                    create(repaired))
                // Its resourceVersion protects an edit that was made since the read.
                : List.of(ApiRequest.send("PUT", LiveObject.path(wanted), repaired.tree()))));
  }

  /**
   * A server-side apply, like the one that updates the object later. It overrides no other manager.
   */
  private static ApiRequest create(KubeObject object) {
    ObjectNode tree = (ObjectNode) object.tree().deepCopy();
    tree.remove("status");
    tree.withObjectProperty("metadata")
        .remove(List.of("uid", "resourceVersion", "creationTimestamp", "managedFields"));
    return ApiRequest.patch(LiveObject.path(object), "apply-patch+yaml", tree)
        .with("fieldManager", "mainstay");
  }

  /** Whether the repair needs content that only {@link ObjectGroup#generate} has. */
  boolean isLost() {
    return kind != Kind.EDITED;
  }

  @Override
  public String toString() {
    return "the " + wanted + " " + what;
  }
}
