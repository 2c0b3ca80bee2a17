package dev.mainstay.features.addons.helm;

import static dev.mainstay.features.addons.helm.HelmOnMaster.base64;
import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.ApiResponse;
import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.api.Manifests;
import dev.mainstay.cluster.api.ObjectId;
import dev.mainstay.cluster.logs.HiddenValues;
import dev.mainstay.engine.Wait;
import dev.mainstay.features.addons.charts.RenderedChart;
import dev.mainstay.features.addons.charts.WantedRelease;
import dev.mainstay.features.addons.objects.ApiKinds;
import dev.mainstay.features.addons.objects.DroppedFields;
import dev.mainstay.features.addons.objects.ObjectChange;
import dev.mainstay.features.addons.releases.ChartError;
import dev.mainstay.features.addons.releases.ChartQueries;
import dev.mainstay.features.addons.releases.ClusterView;
import dev.mainstay.features.addons.releases.Release;
import dev.mainstay.features.addons.releases.ReleaseName;
import dev.mainstay.features.addons.releases.Revision;
import dev.mainstay.model.AddonSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Mutable: the work of one {@link ChartAction}, through a ready master. It plans its add-on again,
 * and stops if it would change an object that the approved plan does not list. No failure
 * uninstalls or rolls back a release: its old pods keep running, and the next apply tries again.
 */
final class ChangeRelease {
  private static final int MAX_ATTEMPTS = 5;
  private static final Duration PAUSE = Duration.ofMillis(500);
  private static final Duration CRD_TIMEOUT = Duration.ofMinutes(1);
  private static final Message NOT_ROLLED_BACK =
      Message.of(
          "Mainstay did not roll back or uninstall the add-on. Correct the cause, then run %s"
              + " again. If the add-on only needs more time, raise its `timeout`.",
          mainstay("apply"));

  private final HelmOnMaster helm;
  private final ChartQueries queries;
  private final ReleaseName name;
  private final ChartAction planned;
  private HiddenValues hidden = new HiddenValues(List.of());

  ChangeRelease(HelmOnMaster helm, ReleaseName name, ChartAction action) {
    this.helm = helm;
    this.queries = helm.queries();
    this.name = name;
    this.planned = action;
  }

  boolean install(ChartAction.Install install) throws InterruptedException {
    WantedRelease wanted = install.wanted;
    Optional<Release> before = current(wanted.addon().timeout());
    if (before.map(release -> release.latest().number()).orElse(0)
        != install.rendered.context().revision()) {
      throw name.outdatedPlan("its Helm release has changed");
    }
    if (before.filter(Release::isPending).isPresent()) {
      write(List.of(before.get().latest().markFailed()));
      before = current(Duration.ZERO);
    }
    ClusterView cluster = observe(before);
    RenderedChart rendered = install.renderer.forStep(wanted, cluster, install.rendered);
    hidden = wanted.hidden(before, rendered.context().secrets());
    PlanInstall first = PlanInstall.of(cluster, wanted, rendered);
    requirePlanned(first.changes());
    PlanInstall plan = prepare(cluster, wanted, rendered, first);
    ApiKinds kinds =
        cluster
            .served()
            .with(first.prerequisites().applied().stream().map(Preview::applied).toList());
    if (before.isPresent()) {
      Revision base = before.get().base();
      List<KubeObject> visible =
          plan.deletions()
              .forHelm(
                  base.objects(),
                  plan.objects().stream().map(Preview::id).collect(Collectors.toSet()),
                  kinds);
      if (!visible.equals(base.objects())) {
        write(List.of(base.replaceObjects(visible, _ -> false)));
      }
    }
    boolean takesOver =
        plan.objects().stream()
            .flatMap(object -> object.live().stream())
            .anyMatch(live ->
                !name.owns(live) || !live.label("app.kubernetes.io/managed-by").equals("Helm"));
    helm.run(
        name,
        wanted.addon().timeout(),
        new HelmOnMaster.Call(
            "addons/helm/install",
            before.isPresent() ? "upgrading" : "installing",
            wanted.addon().isAwaited(),
            List.of(
                wanted.secretPaths(),
                rendered.operation(),
                String.valueOf(takesOver),
                String.valueOf(wanted.addon().serverSideApply())),
            files(wanted, rendered, plan, kinds),
            rendered.all(),
            hidden,
            NOT_ROLLED_BACK));
    // Without server-side apply, Helm does not compare a custom resource with its live form.
    write(
        plan.objects().stream()
            .filter(object ->
                !object.applier().isServerSide()
                    && Applier.isCustom(object.declared())
                    && object.live().isPresent()
                    && object.change().isPresent())
            .map(object -> object.request(kinds))
            .toList());
    write(plan.deletions().requests(kinds));
    return true;
  }

  /**
   * Applies the prerequisites, and takes the {@code DroppedFields}. Only then is the dry run
   * complete.
   */
  private PlanInstall prepare(
      ClusterView cluster, WantedRelease wanted, RenderedChart rendered, PlanInstall first)
      throws InterruptedException {
    List<Preview> prerequisites = first.prerequisites().applied();
    apply(cluster.served(), prerequisites);
    PlanInstall plan = first;
    boolean isSettled = prerequisites.isEmpty();
    for (int attempt = 1; ; attempt++) {
      List<ApiRequest> patches = new ArrayList<>();
      for (Preview object : plan.objects()) {
        Optional<DroppedFields> dropped = object.dropped();
        if (dropped.isPresent()) {
          ApiKind kind = cluster.kinds().inAnyVersion(object.declared()).orElseThrow();
          patches.add(ApiRequest.merge(kind.path(object.id()), dropped.get().patch()));
        }
      }
      if (isSettled && patches.isEmpty()) {
        return plan;
      }
      if (attempt > MAX_ATTEMPTS) {
        throw name.outdatedPlan("something else keeps changing its objects");
      }
      // After a conflict, the next plan has the same patch for the newer object.
      write(patches, ApiResponse::isConflict);
      try {
        plan = PlanInstall.of(observe(cluster.release(name)), wanted, rendered);
        requirePlanned(plan.changesOfRelease());
        isSettled = true;
      } catch (Failure.Refused rejected) {
        if (attempt == MAX_ATTEMPTS || prerequisites.isEmpty()) {
          throw rejected;
        }
        // Nothing reports when the API server starts to use the new schema of a CRD.
        isSettled = false;
        Wait.Timer.SYSTEM.sleep(PAUSE);
      }
    }
  }

  private static Map<String, String> files(
      WantedRelease wanted, RenderedChart rendered, PlanInstall plan, ApiKinds kinds) {
    JsonNode chart = rendered.release().path("chart");
    Map<String, String> files = new HashMap<>();
    ObjectNode metadata = (ObjectNode) chart.path("metadata").deepCopy();
    files.put("Chart.yaml", base64(Manifests.json(metadata.without("dependencies"))));
    files.put("values.yaml", base64(Manifests.json(chart.path("values"))));
    files.put("values", base64(Manifests.json(rendered.release().path("config"))));
    Stream<String> objects =
        plan.objects().stream()
            .map(object -> Revision.document(object.declared(), object.applied()));
    Stream<String> hooks =
        rendered.hooks().stream()
            .filter(hook -> !plan.hooks().skipped().contains(kinds.scoped(hook).id()))
            .map(hook -> Revision.document(hook, hook));
    files.put("objects", base64(Stream.concat(objects, hooks).collect(Collectors.joining())));
    List<String> prerequisites =
        rendered.prerequisites().stream()
            .map(KubeObject::id)
            .filter(ObjectId::isPrerequisite)
            .map(Revision::prerequisite)
            .toList();
    files.put("finished", base64(Revision.finished(wanted.inputs(), prerequisites)));
    rendered.unchecked().ifPresent(archive -> files.put("unchecked.tgz", archive));
    return files;
  }

  /** Helm could only apply the whole revision, so this step does not use it. */
  boolean restore(WantedRelease wanted) throws InterruptedException {
    Release release =
        current(wanted.addon().timeout())
            .filter(wanted::isInstalledAs)
            .orElseThrow(() -> name.outdatedPlan("its Helm release has changed"));
    hidden = wanted.hidden(Optional.of(release), List.of());
    ClusterView cluster = observe(Optional.of(release));
    PlanRepair plan =
        PlanRepair.of(
            cluster,
            wanted,
            release,
            cluster.find(cluster.served().byId(release.objects()).values()));
    plan.obstacles()
        .forEach((id, why) -> {
          if (planned.changes.stream().anyMatch(change -> change.id().equals(id))) {
            throw failed(id.shown("") + ": " + why);
          }
        });
    requirePlanned(plan.changes());
    apply(cluster.served(), plan.objects());
    List<KubeObject> workloads =
        plan.objects().stream()
            .map(Preview::applied)
            .filter(object -> wanted.addon().isAwaited() && object.id().group().equals("apps"))
            .toList();
    await(
        wanted.addon().timeout(),
        () ->
            workloads.stream()
                .map(queries.find(cluster.served(), workloads)::find)
                .flatMap(Optional::stream)
                .flatMap(live ->
                    ChartHealth.unfinishedRollout(live).map(what -> live + " " + what).stream())
                .findFirst());
    return !plan.objects().isEmpty();
  }

  /** Helm deletes what the latest revision lists, so that list is first reduced to what may go. */
  boolean remove() throws InterruptedException {
    Optional<Release> release = current(AddonSpec.DEFAULT_TIMEOUT);
    if (release.isEmpty()) {
      return false;
    }
    ClusterView cluster = observe(release);
    ApiKinds kinds = cluster.served();
    PlanRemoval plan = PlanRemoval.of(cluster, release.get());
    requirePlanned(plan.changes());
    Revision latest = release.get().latest();
    write(
        List.of(
            latest.replaceObjects(
                plan.deletions().forHelm(release.get().objects(), Set.of(), kinds),
                hook -> plan.hooks().skipped().contains(kinds.scoped(hook).id()))));
    helm.run(
        name,
        AddonSpec.DEFAULT_TIMEOUT,
        new HelmOnMaster.Call(
            "addons/helm/uninstall",
            "removing",
            true,
            List.of(),
            Map.of(),
            Stream.concat(plan.deletions().deleted().stream(), latest.hooks().stream()).toList(),
            hidden,
            Message.of(
                "Some of its objects may remain. Check for a failed delete hook, and for finalizers"
                    + " that block the deletion. Then run %s again.",
                mainstay("apply --remove " + name.name()))));
    write(plan.deletions().requests(kinds));
    return true;
  }

  private Optional<Release> current(Duration timeout) throws InterruptedException {
    Optional<Release> release = queries.idleRelease(name, timeout.plus(HelmOnMaster.MARGIN));
    if (release.filter(found -> !found.latest().isOurs()).isPresent()) {
      throw PlanInstall.foreignRelease(name);
    }
    return release;
  }

  private ClusterView observe(Optional<Release> release) throws InterruptedException {
    return ClusterView.observe(queries, release.stream().toList());
  }

  private void requirePlanned(List<ObjectChange> actual) {
    List<ObjectChange> unplanned =
        ObjectChange.unplanned(actual, planned.changes, planned.generatesNames());
    if (!unplanned.isEmpty()) {
      throw name.outdatedPlan(
          "it does not show all changes to "
              + hidden.redact(
                  unplanned.stream()
                      .limit(10)
                      .map(change -> change.id().shown(""))
                      .collect(Collectors.joining(", "))));
    }
  }

  /** Applies CRDs and namespaces first, because the other objects may need them. */
  private void apply(ApiKinds served, List<Preview> objects) throws InterruptedException {
    ApiKinds kinds = served.with(objects.stream().map(Preview::applied).toList());
    Predicate<Preview> isFirst = object -> object.id().isPrerequisite();
    write(objects.stream().filter(isFirst).map(object -> object.request(kinds)).toList());
    List<ApiKind> defined =
        objects.stream()
            .filter(object -> object.id().isCrd())
            .flatMap(crd -> ApiKind.definedBy(crd.applied()).stream())
            .toList();
    if (!defined.isEmpty()) {
      await(
          CRD_TIMEOUT,
          () -> {
            List<ApiKind> now =
                ApiKinds.parse(List.of(queries.get(ApiRequest.discover("/apis")))).all();
            return defined.stream()
                .filter(kind -> !now.contains(kind))
                .findFirst()
                .map(kind -> "the CRD " + kind.crd().name() + " is not established");
          });
    }
    write(objects.stream().filter(isFirst.negate()).map(object -> object.request(kinds)).toList());
  }

  /** Finds what a step still waits for. */
  private interface Pending {
    Optional<String> find() throws InterruptedException;
  }

  private void await(Duration timeout, Pending pending) throws InterruptedException {
    Wait.Result<Boolean> result =
        helm.remote()
            .waitUpTo(timeout)
            .every(PAUSE)
            .reporting(what -> helm.progress().at("waiting: " + what))
            .until(() -> pending.find().map(Wait::<Boolean>pending).orElseGet(Wait::done));
    if (!result.isDone()) {
      throw failed(result.why());
    }
  }

  /** An object to delete may already be gone or replaced. */
  private void write(List<ApiRequest> requests) throws InterruptedException {
    write(
        requests,
        response ->
            response.request().method().equals("DELETE")
                && (response.isNotFound() || response.isConflict()));
  }

  private void write(List<ApiRequest> requests, Predicate<ApiResponse> isHarmless)
      throws InterruptedException {
    for (ApiResponse response : queries.write(requests, HelmOnMaster.MARGIN)) {
      if (!response.isSuccess() && !isHarmless.test(response)) {
        throw failed(response.request() + ": " + Rejections.reason(response, hidden));
      }
    }
  }

  private Failure failed(String why) {
    return new Failure.Failed(
        ChartError.ADDON_FAILED,
        "changing the add-on " + name.name() + " failed: " + why,
        NOT_ROLLED_BACK);
  }
}
