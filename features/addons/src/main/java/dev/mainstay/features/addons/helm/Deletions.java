package dev.mainstay.features.addons.helm;

import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.api.Manifests;
import dev.mainstay.cluster.api.ObjectId;
import dev.mainstay.features.addons.objects.ApiKinds;
import dev.mainstay.features.addons.objects.LiveObjects;
import dev.mainstay.features.addons.objects.ObjectChange;
import dev.mainstay.features.addons.objects.ObjectChange.Effect;
import dev.mainstay.features.addons.releases.ChartError;
import dev.mainstay.features.addons.releases.KeptObjects;
import dev.mainstay.features.addons.releases.ReleaseName;
import dev.mainstay.model.Problem;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * What happens to the objects that leave a release.
 *
 * @param deleted in their live form
 */
record Deletions(List<ObjectChange> changes, List<KubeObject> deleted, List<Problem> warnings) {
  static Deletions of(ReleaseName release, Collection<KubeObject> leaving, LiveObjects live) {
    List<ObjectChange> changes = new ArrayList<>();
    List<KubeObject> deleted = new ArrayList<>();
    for (KubeObject object : leaving) {
      live.find(object)
          .ifPresent(found -> {
            if (KeptObjects.includes(object) || KeptObjects.includes(found)) {
              changes.add(new ObjectChange(Effect.KEEP, object.id(), "is kept"));
            } else if (!release.owns(found)) {
              changes.add(
                  new ObjectChange(
                      Effect.KEEP, object.id(), "is kept, because it has another owner"));
            } else {
              changes.add(new ObjectChange(Effect.DELETE, object.id(), ""));
              deleted.add(found);
            }
          });
    }
    return new Deletions(
        changes,
        deleted,
        deleted.stream()
            .filter(KeptObjects::takesVolumesAlong)
            .map(object ->
                Problem.warning(
                    ChartError.ADDON_DELETES_VOLUMES,
                    "addons." + release.name(),
                    "Kubernetes will delete the volumes of %s, because its persistentVolumeClaimRetentionPolicy says so"
                        .formatted(object.id().shown("")),
                    "To keep the volumes, first set"
                        + " `persistentVolumeClaimRetentionPolicy.whenDeleted` of the StatefulSet"
                        + " to Retain."))
            .toList());
  }

  /**
   * The objects of {@code recorded} that Helm may see. Helm deletes whatever else its record has
   * besides {@code staying}, and it fails on an API version that is no longer served.
   */
  List<KubeObject> forHelm(List<KubeObject> recorded, Set<ObjectId> staying, ApiKinds kinds) {
    Set<ObjectId> visible = new HashSet<>(staying);
    deleted.forEach(object -> visible.add(object.id()));
    return recorded.stream()
        .filter(object -> visible.contains(kinds.scoped(object).id()))
        .flatMap(object ->
            kinds.inAnyVersion(object).stream()
                .map(kind -> {
                  if (kind.apiVersion().equals(object.apiVersion())) {
                    return object;
                  }
                  JsonNode tree =
                      ((ObjectNode) object.tree().deepCopy()).put("apiVersion", kind.apiVersion());
                  return new KubeObject(object.id(), tree, Manifests.json(tree));
                }))
        .toList();
  }

  /** Helm itself misses objects of failed revisions, and those that it cannot read. */
  List<ApiRequest> requests(ApiKinds kinds) {
    return deleted.stream()
        .flatMap(object ->
            kinds.inAnyVersion(object).stream().map(kind -> ApiRequest.delete(kind, object)))
        .toList();
  }
}
