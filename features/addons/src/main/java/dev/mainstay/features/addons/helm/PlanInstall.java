package dev.mainstay.features.addons.helm;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.api.ObjectId;
import dev.mainstay.features.addons.charts.RenderedChart;
import dev.mainstay.features.addons.charts.WantedRelease;
import dev.mainstay.features.addons.objects.LiveObjects;
import dev.mainstay.features.addons.objects.ObjectChange;
import dev.mainstay.features.addons.releases.ChartError;
import dev.mainstay.features.addons.releases.ClusterView;
import dev.mainstay.features.addons.releases.Hooks;
import dev.mainstay.features.addons.releases.KeptObjects;
import dev.mainstay.features.addons.releases.Release;
import dev.mainstay.features.addons.releases.ReleaseName;
import dev.mainstay.features.addons.releases.Revision;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The changes that install or upgrade one release. */
record PlanInstall(
    Prerequisites prerequisites,
    Hooks hooks,
    List<Preview> objects,
    Deletions deletions,
    List<Problem> warnings) {
  /**
   * Compares a rendered chart with {@code cluster}, and records the changes there.
   *
   * @throws Failure.Refused if an object belongs to somebody else, or the API server rejects it
   */
  static PlanInstall of(ClusterView cluster, WantedRelease wanted, RenderedChart rendered)
      throws InterruptedException {
    ReleaseName name = wanted.name();
    Optional<Release> installed = cluster.release(name);
    Prerequisites prerequisites = Prerequisites.plan(cluster, wanted, rendered);
    Hooks hooks = Hooks.of(cluster, name, rendered.hooks(), rendered.operation());

    Map<ObjectId, KubeObject> before =
        cluster.kinds().byId(installed.map(Release::objects).orElse(List.of()));
    Map<ObjectId, KubeObject> after = cluster.kinds().byId(rendered.objects());
    List<KubeObject> leaving =
        before.values().stream().filter(object -> !after.containsKey(object.id())).toList();
    LiveObjects live =
        cluster.find(Stream.concat(after.values().stream(), leaving.stream()).toList());
    // A failed revision may not have applied its values.
    Map<ObjectId, KubeObject> deployed =
        cluster
            .kinds()
            .byId(
                installed
                    .map(Release::base)
                    .filter(base -> base.status().equals(Revision.DEPLOYED))
                    .map(Revision::objects)
                    .orElse(List.of()));
    Applier applier = Applier.ofRelease(name, wanted.addon().serverSideApply());
    List<Preview> objects =
        Preview.of(cluster, wanted.addon(), applier, after.values(), deployed, live);
    for (Preview object : objects) {
      refuseForeign(cluster, wanted, object);
    }
    Deletions deletions = Deletions.of(name, leaving, live);

    List<Problem> warnings = new ArrayList<>(prerequisites.warnings());
    warnings.addAll(deletions.warnings());
    warnings.addAll(wanted.unmatchedIgnores(rendered.all()));
    verify(cluster, wanted, rendered, prerequisites, objects).ifPresent(warnings::add);
    cluster.planApply(
        objects.stream()
            .filter(object -> object.change().isPresent())
            .map(Preview::outcome)
            .toList());
    cluster.planRelease(name, after.keySet(), deletions.deleted());
    return new PlanInstall(prerequisites, hooks, objects, deletions, warnings);
  }

  List<ObjectChange> changes() {
    return Stream.concat(prerequisites.changes().stream(), changesOfRelease().stream()).toList();
  }

  /** The changes that Helm makes. */
  List<ObjectChange> changesOfRelease() {
    return Stream.of(
            hooks.changes(),
            objects.stream().flatMap(object -> object.change().stream()).toList(),
            deletions.changes())
        .flatMap(List::stream)
        .toList();
  }

  private static Optional<Problem> verify(
      ClusterView cluster,
      WantedRelease wanted,
      RenderedChart rendered,
      Prerequisites prerequisites,
      List<Preview> objects)
      throws InterruptedException {
    Rejections rejections =
        new Rejections(
            wanted.addon(),
            wanted.hidden(cluster.release(wanted.name()), rendered.context().secrets()));
    boolean isCertain =
        cluster.runs(rendered.context().kubernetes()) && !rendered.context().isMasked();
    // A hook or a template may upgrade a CRD, and a hook may delete an object that cannot be
    // changed.
    boolean hasHookJob =
        rendered.hooks().stream()
            .anyMatch(hook ->
                hook.id().is("batch", "Job")
                    && hook.annotation(Hooks.ANNOTATION).contains("pre-" + rendered.operation()));
    Set<ObjectId> changedCrds =
        objects.stream()
            .filter(object -> object.id().isCrd() && object.change().isPresent())
            .map(Preview::id)
            .collect(Collectors.toSet());
    String hint = "";
    for (Preview object :
        Stream.concat(prerequisites.applied().stream(), objects.stream()).toList()) {
      Optional<ApiKind> kind = cluster.kinds().of(object.declared());
      if (kind.isEmpty()) {
        rejections.add(
            object.id(),
            "the cluster does not serve this kind in " + object.declared().apiVersion(),
            "Correct its apiVersion and kind, or install its CRD with an earlier add-on.",
            isCertain && !cluster.followsInstall());
      } else if (!cluster.hasNamespaceFor(object.declared(), rendered.all())) {
        rejections.add(
            object.id(),
            "its namespace does not exist",
            "Create the namespace, or add it to the add-on.",
            isCertain && !cluster.followsInstall() && !hasHookJob);
      } else if (object.rejection().isPresent() && !changedCrds.contains(kind.get().crd())) {
        boolean mayGetNewSchema =
            Applier.isCustom(object.declared()) && (hasHookJob || cluster.followsInstall());
        rejections.check(object, isCertain && !mayGetNewSchema, hasHookJob);
        if (prerequisites.foreign().stream().anyMatch(crd -> crd.id().equals(kind.get().crd()))) {
          hint =
              "The add-on does not manage the CRD of this kind. "
                  + Prerequisites.handOver(wanted.addon(), kind.get().crd());
        }
      }
    }
    return rejections.verdict(hint);
  }

  /**
   * Plain manifests take over existing objects, as kubectl would. A chart takes over only what a
   * release has left behind, what it had before, and its own namespace and prerequisites.
   */
  private static void refuseForeign(ClusterView cluster, WantedRelease wanted, Preview object)
      throws InterruptedException {
    if (object.live().isEmpty()) {
      return;
    }
    KubeObject found = object.live().orElseThrow();
    Optional<ReleaseName> owner = cluster.otherOwner(found, wanted.name());
    boolean mayTakeOver =
        wanted.isManifests()
            || ReleaseName.ownerOf(found).isPresent()
            || object.before().isPresent()
            || (object.id().isNamespace() && object.id().name().equals(wanted.addon().namespace()))
            || Applier.ofPrerequisites(wanted.addon()).manages(found);
    if (owner.isPresent() || !mayTakeOver) {
      throw new Failure.Refused(
          ChartError.ADDON_CONFLICT,
          "%s: %s exists already, and %s"
              .formatted(
                  wanted.addon().key(),
                  object.id().shown(""),
                  owner
                      .map(release -> "belongs to the Helm release " + release)
                      .orElse("was not created by Helm")),
          "The release was not changed. Change the add-on so that it does not contain the object"
              + (owner.isPresent()
                  ? ", or first remove the object from the other release."
                  : KeptObjects.includes(found)
                      ? ". Deleting the object may delete data."
                      : ", or delete the object."));
    }
  }

  static Failure foreignRelease(ReleaseName name) {
    return new Failure.Refused(
        ChartError.ADDON_CONFLICT,
        "addons.%s: the Helm release %s exists, but Mainstay did not install it"
            .formatted(name.name(), name),
        "The release was not changed. Give the add-on another name, or hand the release over to Mainstay with `kubectl -n %s label secret -l owner=helm,name=%s mainstay.dev/addon=true`."
            .formatted(name.namespace(), name.name()));
  }
}
