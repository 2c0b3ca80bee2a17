package dev.mainstay.features.addons.helm;

import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.ApiResponse;
import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.api.ObjectId;
import dev.mainstay.features.addons.objects.ApiKinds;
import dev.mainstay.features.addons.objects.Drift;
import dev.mainstay.features.addons.objects.DroppedFields;
import dev.mainstay.features.addons.objects.FieldChange;
import dev.mainstay.features.addons.objects.LiveObjects;
import dev.mainstay.features.addons.objects.ObjectChange;
import dev.mainstay.features.addons.objects.PreservedFields;
import dev.mainstay.features.addons.releases.ClusterView;
import dev.mainstay.model.AddonSpec;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What applying one manifest will do.
 *
 * @param declared the manifest of the add-on
 * @param applied the same with the {@link PreservedFields} of the live object
 * @param before the manifest that was last applied
 * @param dryRun empty if no dry run is possible yet
 */
record Preview(
    Applier applier,
    KubeObject declared,
    KubeObject applied,
    Optional<KubeObject> before,
    Optional<KubeObject> live,
    Optional<ApiResponse> dryRun) {
  private static final int MAX_ATTEMPTS = 4;

  /** It always exists, and stands in for a namespace that does not exist yet. */
  private static final String SPARE_NAMESPACE = "kube-node-lease";

  /** Runs {@code manifests} through the API server without storing them. The order stays. */
  static List<Preview> of(
      ClusterView cluster,
      AddonSpec addon,
      Applier applier,
      Collection<KubeObject> manifests,
      Map<ObjectId, KubeObject> before,
      LiveObjects live)
      throws InterruptedException {
    Map<ObjectId, Preview> previews = new LinkedHashMap<>();
    Collection<KubeObject> remaining = manifests;
    // A controller may change an object between the query and the dry run.
    for (int attempt = 0; attempt < MAX_ATTEMPTS && !remaining.isEmpty(); attempt++) {
      LiveObjects current = attempt == 0 ? live : cluster.find(remaining);
      List<Preview> possible = new ArrayList<>();
      for (KubeObject manifest : remaining) {
        Optional<KubeObject> old = Optional.ofNullable(before.get(manifest.id()));
        Optional<KubeObject> found = current.find(manifest);
        KubeObject applied =
            found
                .map(it ->
                    PreservedFields.merge(
                        manifest, old, it, addon.ignoredFields(it.id().kind(), it.id().name())))
                .orElse(manifest);
        Preview preview = new Preview(applier, manifest, applied, old, found, Optional.empty());
        previews.put(manifest.id(), preview);
        if (cluster.served().of(manifest).isPresent() && !cluster.isAffected(manifest)) {
          possible.add(preview);
        }
      }
      if (cluster.queries().isPresent()) {
        Iterator<ApiResponse> responses =
            cluster
                .queries()
                .get()
                .dryRun(possible.stream().map(preview -> preview.dryRunRequest(cluster)).toList())
                .iterator();
        possible.forEach(it -> previews.put(it.id(), it.with(responses.next())));
      }
      remaining =
          previews.values().stream().filter(Preview::isStale).map(Preview::declared).toList();
    }
    return List.copyOf(previews.values());
  }

  private ApiRequest dryRunRequest(ClusterView cluster) {
    return applier
        .request(
            cluster.served().of(applied).orElseThrow(),
            cluster.hasNamespaceNow(id().namespace()) ? applied : applied.in(SPARE_NAMESPACE),
            live)
        .with("dryRun", "All");
  }

  private boolean isStale() {
    return live.isPresent()
        && result()
            .filter(result -> !result.resourceVersion().equals(live.get().resourceVersion()))
            .isPresent();
  }

  ObjectId id() {
    return declared.id();
  }

  /** The request that really applies the manifest. */
  ApiRequest request(ApiKinds kinds) {
    return applier.request(kinds.of(applied).orElseThrow(), applied, live);
  }

  Optional<KubeObject> result() {
    return dryRun.filter(ApiResponse::isSuccess).map(response -> KubeObject.of(response.body()));
  }

  Optional<ApiResponse> rejection() {
    return dryRun.filter(response -> !response.isSuccess());
  }

  /** The fields that the dry run has kept, although the upgrade will remove them. */
  Optional<DroppedFields> dropped() {
    return before
        .filter(old -> applier.isServerSide() && !old.tree().equals(declared.tree()))
        .flatMap(
            old -> live.map(found -> new DroppedFields(old, declared, found, applier.manager())))
        .filter(fields -> !fields.isEmpty());
  }

  /** The changes to the live object. They are estimated if the dry run has no result. */
  List<FieldChange> fields() {
    if (live.isEmpty()) {
      return List.of();
    }
    if (result().isEmpty()) {
      return Drift.estimated(before.orElse(applied), applied, live.get());
    }
    KubeObject result = result().orElseThrow();
    List<FieldChange> changes =
        Drift.between(
            live.get(), dropped().map(fields -> fields.removeFrom(result)).orElse(result));
    // Unlike Helm's own patch, the one in the dry run removes no fields.
    return applier.isServerSide()
        ? changes
        : Stream.concat(
                changes.stream(),
                Drift.estimated(before.orElse(applied), applied, live.get()).stream()
                    .filter(change -> change.after().isMissingNode() || change.after().isNull()))
            .distinct()
            .toList();
  }

  /** The object after the change, as far as it is known. */
  KubeObject outcome() {
    return result().filter(_ -> live.isPresent()).orElseGet(() -> applier.labelled(applied));
  }

  /** Empty if the object stays as it is. */
  Optional<ObjectChange> change() {
    if (live.isEmpty()) {
      return Optional.of(new ObjectChange(ObjectChange.Effect.CREATE, id(), ""));
    }
    boolean isExact = result().isPresent() && dropped().isEmpty();
    boolean isOwned =
        applier
            .owner()
            .map(release -> release.owns(live.get()))
            .orElseGet(() -> id().isNamespace() || applier.manages(live.get()));
    return isOwned
        ? Optional.of(new ObjectChange(ObjectChange.Effect.CHANGE, id(), "", fields(), isExact))
            .filter(change -> !change.fields().isEmpty())
        : Optional.of(
            new ObjectChange(
                ObjectChange.Effect.TAKE_OVER,
                id(),
                "exists already, and is taken over",
                fields(),
                isExact));
  }

  private Preview with(ApiResponse response) {
    return new Preview(applier, declared, applied, before, live, Optional.of(response));
  }
}
