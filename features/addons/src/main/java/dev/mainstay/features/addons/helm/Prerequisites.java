package dev.mainstay.features.addons.helm;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.api.ObjectId;
import dev.mainstay.features.addons.charts.RenderedChart;
import dev.mainstay.features.addons.charts.WantedRelease;
import dev.mainstay.features.addons.objects.LiveObjects;
import dev.mainstay.features.addons.objects.ObjectChange;
import dev.mainstay.features.addons.objects.ObjectChange.Effect;
import dev.mainstay.features.addons.releases.ChartError;
import dev.mainstay.features.addons.releases.ClusterView;
import dev.mainstay.features.addons.releases.Revision;
import dev.mainstay.model.AddonSpec;
import dev.mainstay.model.Problem;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The CRDs and namespaces that are applied before a release. Charts often bundle the CRDs of other
 * projects. Applying an older copy would break those, so a chart applies only its own.
 *
 * @param applied those that change
 * @param foreign those that are left alone
 */
record Prerequisites(List<Preview> applied, List<KubeObject> foreign, List<Problem> warnings) {
  /** The label with which a user hands a CRD over to an add-on. */
  private static final String OWNER = "mainstay.dev/owner";

  /** Also records the changes in {@code cluster}. */
  static Prerequisites plan(ClusterView cluster, WantedRelease wanted, RenderedChart rendered)
      throws InterruptedException {
    List<KubeObject> listed = new ArrayList<>(rendered.prerequisites());
    KubeObject namespace = ClusterView.NAMESPACES.named("", wanted.addon().namespace());
    if (!cluster.hasPrerequisite(Revision.prerequisite(namespace.id()))) {
      listed.addFirst(namespace);
    }
    Collection<KubeObject> all = cluster.kinds().byId(listed).values();
    LiveObjects live = cluster.find(all);
    List<KubeObject> own = new ArrayList<>();
    List<KubeObject> foreign = new ArrayList<>();
    List<Problem> warnings = new ArrayList<>();
    for (KubeObject object : all) {
      Optional<KubeObject> found = live.find(object);
      if (found.isEmpty() || mayApply(cluster, wanted, found.get())) {
        own.add(object);
      } else {
        foreign.add(object);
        missingVersion(wanted.addon(), object, found.get()).ifPresent(warnings::add);
      }
    }
    List<Preview> applied =
        Preview.of(
                cluster,
                wanted.addon(),
                Applier.ofPrerequisites(wanted.addon()),
                own,
                Map.of(),
                live)
            .stream()
            .filter(preview -> preview.change().isPresent() || preview.rejection().isPresent())
            .toList();
    cluster.planApply(applied.stream().map(Preview::applied).toList());
    return new Prerequisites(applied, foreign, warnings);
  }

  private static boolean mayApply(ClusterView cluster, WantedRelease wanted, KubeObject found)
      throws InterruptedException {
    if (cluster.otherOwner(found, wanted.name()).isPresent()) {
      return false;
    }
    if (!found.label(OWNER).isEmpty()) {
      return found.label(OWNER).equals(wanted.addon().name());
    }
    if (wanted.isManifests() || Applier.ofPrerequisites(wanted.addon()).manages(found)) {
      return true;
    }
    // Helm does not record which release has created a CRD from its crds directory.
    return Applier.ofRelease(wanted.name(), true).manages(found)
        && (wanted.name().owns(found)
            || cluster
                .release(wanted.name())
                .filter(release -> release.base().inputs().isEmpty())
                .stream()
                .flatMap(release -> release.base().bundledCrds(found.id().name()))
                .anyMatch(crd ->
                    crd.tree().at("/spec/versions").equals(found.tree().at("/spec/versions"))));
  }

  private static Optional<Problem> missingVersion(
      AddonSpec addon, KubeObject crd, KubeObject found) {
    return crd.tree()
        .at("/spec/versions")
        .valueStream()
        .filter(version -> version.path("storage").asBoolean(false))
        .map(version -> version.path("name").asString(""))
        .filter(version ->
            ApiKind.definedBy(found).stream().noneMatch(kind -> kind.version().equals(version)))
        .findFirst()
        .map(version ->
            Problem.warning(
                ChartError.ADDON_CRD_OUTDATED,
                addon.key(),
                "the existing CRD %s does not serve the version %s, so the add-on may ignore its objects"
                    .formatted(crd.id().name(), version),
                handOver(addon, crd.id())));
  }

  /** The advice for a CRD that belongs to somebody else. */
  static String handOver(AddonSpec addon, ObjectId crd) {
    return "Upgrade the CRD, or hand it over to the add-on with `kubectl label --overwrite crd %s %s=%s`."
        .formatted(crd.name(), OWNER, addon.name());
  }

  List<ObjectChange> changes() {
    return Stream.concat(
            applied.stream().flatMap(preview -> preview.change().stream()),
            foreign.stream()
                .map(object ->
                    new ObjectChange(Effect.KEEP, object.id(), "is not managed by this add-on")))
        .toList();
  }
}
