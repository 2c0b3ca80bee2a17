package dev.mainstay.features.addons.helm;

import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.api.ObjectId;
import dev.mainstay.cluster.logs.HiddenValues;
import dev.mainstay.features.addons.charts.WantedRelease;
import dev.mainstay.features.addons.objects.ApiKinds;
import dev.mainstay.features.addons.objects.Drift;
import dev.mainstay.features.addons.objects.LiveObjects;
import dev.mainstay.features.addons.objects.ObjectChange;
import dev.mainstay.features.addons.releases.ChartError;
import dev.mainstay.features.addons.releases.ClusterView;
import dev.mainstay.features.addons.releases.Release;
import dev.mainstay.model.AddonSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Problem;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The objects of a release that were changed or deleted outside of Mainstay.
 *
 * @param obstacles why other objects cannot be checked or restored
 */
record PlanRepair(List<Preview> objects, Map<ObjectId, String> obstacles) {
  /**
   * {@code live} covers the objects of {@code release}. Also records the changes in {@code
   * cluster}.
   */
  static PlanRepair of(ClusterView cluster, WantedRelease wanted, Release release, LiveObjects live)
      throws InterruptedException {
    return of(
        cluster, wanted.addon(), wanted.hidden(Optional.of(release), List.of()), release, live);
  }

  /** The same without reading the add-on's files. {@code hidden} applies to the obstacles. */
  static PlanRepair of(
      ClusterView cluster, AddonSpec addon, HiddenValues hidden, Release release, LiveObjects live)
      throws InterruptedException {
    Map<ObjectId, KubeObject> declared = cluster.served().byId(release.objects());
    Map<ObjectId, String> obstacles = new LinkedHashMap<>();
    List<KubeObject> suspects = new ArrayList<>();
    ApiKinds kinds = cluster.kinds().with(declared.values());
    for (KubeObject object : declared.values()) {
      Failure unknown = live.unknown().get(object.id());
      if (unknown != null) {
        obstacles.put(object.id(), String.valueOf(unknown.getMessage()));
        continue;
      }
      Optional<KubeObject> found = live.find(object);
      if (found.isPresent() ? !Drift.mayDiffer(object, found.get()) : deletesItself(object)) {
        continue;
      }
      if (found.isPresent() && cluster.otherOwner(found.get(), release.name()).isPresent()) {
        obstacles.put(object.id(), "it belongs to another Helm release");
      } else if (found.isEmpty() && cluster.isPlanned(kinds.scoped(object).id())) {
        obstacles.put(object.id(), "an earlier add-on also contains it");
      } else if (kinds.of(object).isEmpty()) {
        obstacles.put(
            object.id(), "the cluster no longer serves this kind in " + object.apiVersion());
      } else if (!cluster.hasNamespaceFor(kinds.scoped(object), declared.values())) {
        obstacles.put(object.id(), "its namespace does not exist");
      } else {
        suspects.add(object);
      }
    }
    Applier applier = Applier.ofRelease(release.name(), release.latest().isServerSide());

    List<Preview> drifted = new ArrayList<>();
    for (Preview object : Preview.of(cluster, addon, applier, suspects, declared, live)) {
      if (object.live().isEmpty()) {
        drifted.add(object);
      } else if (Drift.mayDiffer(object.applied(), object.live().orElseThrow())) {
        if (object.rejection().isPresent()) {
          obstacles.put(object.id(), Rejections.reason(object.rejection().orElseThrow(), hidden));
        } else if (object.change().isPresent()
            && object
                .result()
                .map(result ->
                    !Drift.confirmed(object.applied(), object.live().orElseThrow(), result)
                        .isEmpty())
                .orElse(true)) {
          drifted.add(object);
        }
      }
    }
    cluster.planApply(drifted.stream().map(object -> kinds.scoped(object.outcome())).toList());
    return new PlanRepair(drifted, obstacles);
  }

  List<Problem> warnings(AddonSpec addon) {
    return obstacles.entrySet().stream()
        .map(obstacle ->
            Problem.warning(
                ChartError.ADDON_DRIFT_UNKNOWN,
                addon.key(),
                "cannot check or restore "
                    + obstacle.getKey().shown("")
                    + ": "
                    + obstacle.getValue(),
                "Correct the cause, or remove the object from the add-on. To skip this check, set"
                    + " `ignoreDrift: true` for the add-on."))
        .toList();
  }

  List<ObjectChange> changes() {
    return objects.stream()
        .flatMap(object -> object.change().stream())
        .map(change ->
            new ObjectChange(
                change.effect(),
                change.id(),
                change.effect() == ObjectChange.Effect.CREATE
                    ? "was deleted"
                    : change.note().isEmpty() ? "was changed" : change.note(),
                change.fields(),
                true))
        .toList();
  }

  private static boolean deletesItself(KubeObject object) {
    return object.id().is("batch", "Job")
        && object.tree().path("spec").has("ttlSecondsAfterFinished");
  }
}
