package dev.mainstay.cluster.charts;

import dev.mainstay.cluster.objects.DiffText;
import dev.mainstay.cluster.objects.Drift;
import dev.mainstay.cluster.objects.FieldChange;
import dev.mainstay.cluster.objects.KubeObject;
import dev.mainstay.cluster.objects.LiveObjects;
import dev.mainstay.cluster.objects.ObjectId;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.engine.Step;
import dev.mainstay.model.AddonSpec;
import dev.mainstay.model.Failure;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Mutable: plans the installation or upgrade of one release from its rendered chart and the
 * observed facts.
 */
final class PlanInstall {
  private final WantedRelease wanted;
  private final RenderedChart rendered;
  private final Optional<Release> installed;
  private final LiveObjects live;
  private final Set<ReleaseName> staying;
  private final Set<String> claimed;
  private final DiffText text;
  private final List<String> diff = new ArrayList<>();

  /**
   * Prepares the plan.
   *
   * @param live the existing objects among those of {@code rendered}
   * @param staying the Helm releases in the cluster that this plan does not remove
   * @param claimed the names of the CRDs that earlier steps of this plan apply
   */
  PlanInstall(
      WantedRelease wanted,
      RenderedChart rendered,
      Optional<Release> installed,
      LiveObjects live,
      Set<ReleaseName> staying,
      Set<String> claimed) {
    this.claimed = Set.copyOf(claimed);
    this.wanted = wanted;
    this.rendered = rendered;
    this.installed = installed;
    this.live = live;
    this.staying = staying;
    this.text = diffText(wanted, installed);
  }

  /**
   * Describes changes without the secrets of {@code wanted}, and without those that it had before.
   */
  static DiffText diffText(WantedRelease wanted, Optional<Release> installed) {
    List<Revision> revisions = installed.map(Release::revisions).orElse(List.of());
    boolean hadOtherSecrets =
        revisions.stream()
            .map(Revision::secretPaths)
            .anyMatch(paths -> !paths.isEmpty() && !paths.equals(wanted.secretPaths()));
    return new DiffText(wanted.addon().namespace(), wanted.hidden(revisions), hadOtherSecrets);
  }

  /** The field manager that marks the CRDs and namespaces that an add-on applied. */
  static String fieldManager(AddonSpec addon) {
    return "mainstay-addon-" + addon.name();
  }

  /**
   * The step, whose diff ends with {@code drift}.
   *
   * @throws Failure.Refused if the release, or one of its objects, belongs to somebody else
   */
  Step<Action> step(List<String> drift) {
    if (installed.isEmpty() && staying.contains(wanted.name())) {
      throw foreignRelease(wanted.name());
    }
    List<KubeObject> prerequisites =
        rendered.prerequisites().stream().filter(this::mayApply).toList();
    rendered.prerequisites().forEach(this::describePrerequisite);
    boolean adopts = describeObjects();
    diff.addAll(drift);
    StepReason reason =
        installed
            .map(release ->
                release.isDeployed() ? StepReason.ADDON_DIFFERS : StepReason.ADDON_UNFINISHED)
            .orElse(StepReason.ADDON_MISSING);
    return PlanCharts.installStep(
        wanted,
        reason,
        what(),
        new ChartAction.Install(wanted, rendered, prerequisites, adopts, diff));
  }

  static Failure foreignRelease(ReleaseName name) {
    return new Failure.Refused(
        ChartError.ADDON_CONFLICT,
        "addons.%s: the Helm release %s exists, but Mainstay did not install it"
            .formatted(name.name(), name),
        "The release was not changed. Give the add-on another name, or hand the release over to Mainstay with `kubectl -n %s label secret -l owner=helm,name=%s mainstay.dev/addon=true`."
            .formatted(name.namespace(), name.name()));
  }

  private String what() {
    String name = wanted.addon().name();
    boolean hasVersion = wanted.chart() instanceof Chart.OnDisk;
    if (installed.isEmpty()) {
      return "install "
          + name
          + (hasVersion ? " " + rendered.version() : "")
          + " in the namespace "
          + wanted.addon().namespace();
    }
    Release release = installed.get();
    String before = release.revisions().getFirst().chartVersion();
    return (release.isPending()
            ? "repair the interrupted release of " + name + ", then upgrade it"
            : "upgrade " + name + (release.isDeployed() ? "" : ", whose last revision failed"))
        + (hasVersion && !before.equals(rendered.version())
            ? " (chart " + before + " to " + rendered.version() + ")"
            : "")
        + (diff.isEmpty() ? "; no object changes" : "");
  }

  /** Charts often bundle the CRDs of other projects. Applying an older copy would break those. */
  private boolean mayApply(KubeObject prerequisite) {
    Optional<KubeObject> found = live.find(prerequisite);
    if (found.isEmpty()) {
      return wanted.isManifests()
          || !prerequisite.id().isCrd()
          || !claimed.contains(prerequisite.id().name());
    }
    return wanted.name().owns(found.get())
        || (ReleaseName.ownerOf(found.get()).filter(staying::contains).isEmpty()
            && (wanted.isManifests() || wasAppliedByAddon(found.get())));
  }

  /** A CRD no longer counts once somebody else has replaced its versions. */
  private boolean wasAppliedByAddon(KubeObject found) {
    return found
        .tree()
        .at("/metadata/managedFields")
        .valueStream()
        .filter(entry -> entry.path("manager").asString("").equals(fieldManager(wanted.addon())))
        .anyMatch(entry -> !found.id().isCrd() || entry.at("/fieldsV1/f:spec").has("f:versions"));
  }

  private void describePrerequisite(KubeObject prerequisite) {
    Optional<KubeObject> found = live.find(prerequisite);
    if (!mayApply(prerequisite)) {
      diff.add(text.line('=', prerequisite.id(), "is not managed by this add-on"));
    } else if (found.isEmpty()) {
      diff.add(text.line('+', prerequisite.id(), ""));
    } else {
      diff.addAll(text.changed(prerequisite.id(), "", Drift.estimated(prerequisite, found.get())));
    }
  }

  /** Returns whether the release takes over existing objects. */
  private boolean describeObjects() {
    Map<ObjectId, KubeObject> before = new LinkedHashMap<>();
    installed.ifPresent(
        release -> release.objects().forEach(object -> before.put(object.id(), object)));
    boolean adopts = false;
    for (KubeObject object : rendered.objects()) {
      KubeObject old = before.remove(object.id());
      Optional<KubeObject> found = live.find(object);
      if (old != null) {
        diff.addAll(text.changed(object.id(), "", FieldChange.between(old.tree(), object.tree())));
      } else if (found.isEmpty()) {
        diff.add(text.line('+', object.id(), ""));
        // the namespace is created before the release, because Helm stores the release in it
        adopts |= isOwnNamespace(object);
      } else {
        if (!wanted.name().owns(found.get())) {
          refuseForeign(object, found.get());
          adopts = true;
        }
        List<String> changes =
            text.changed(object.id(), "exists already", Drift.estimated(object, found.get()));
        diff.addAll(
            changes.isEmpty() ? List.of(text.line('=', object.id(), "exists already")) : changes);
      }
    }
    before.values().forEach(object -> diff.add(PlanCharts.removalLine(object, text)));
    return adopts;
  }

  private boolean isOwnNamespace(KubeObject object) {
    return object.id().is("", "Namespace") && object.id().name().equals(wanted.addon().namespace());
  }

  /**
   * Plain manifests adopt existing objects, as kubectl would. A chart adopts what a removed release
   * left, its own namespace, and its own prerequisites.
   */
  private void refuseForeign(KubeObject object, KubeObject found) {
    Optional<ReleaseName> owner = ReleaseName.ownerOf(found);
    boolean mayAdopt = wanted.isManifests() || isOwnNamespace(object) || wasAppliedByAddon(found);
    if (owner.map(staying::contains).orElse(!mayAdopt)) {
      throw new Failure.Refused(
          ChartError.ADDON_CONFLICT,
          "%s: %s exists already, and %s"
              .formatted(
                  wanted.addon().key(),
                  object.id().shown(""),
                  owner
                      .map(release -> "belongs to the Helm release " + release)
                      .orElse("was not created by Helm")),
          "Nothing was changed. Change the add-on so that it does not contain the object"
              + (KeptObjects.includes(object)
                  ? ". Deleting the object may delete data."
                  : ", or delete the object."));
    }
  }
}
