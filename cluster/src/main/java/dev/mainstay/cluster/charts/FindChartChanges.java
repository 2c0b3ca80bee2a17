package dev.mainstay.cluster.charts;

import dev.mainstay.bundle.addons.AddonSupply;
import dev.mainstay.cluster.objects.KubeObject;
import dev.mainstay.cluster.objects.LiveObjects;
import dev.mainstay.cluster.objects.ObjectId;
import dev.mainstay.cluster.observe.CloudNodes;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.Step;
import dev.mainstay.model.AddonSpec;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Mutable: compares the add-ons of a cluster file with the releases in the cluster. Changes
 * nothing.
 *
 * <pre>
 * 1. A release of Mainstay's that the file does not list is removed.
 * 2. A finished release whose inputs are unchanged is only checked for drift. Its chart is not
 *    rendered, which is faster, and which keeps charts with random output from changing every time.
 * 3. Every other chart is rendered, and compared with the release and with existing objects.
 * </pre>
 */
public final class FindChartChanges {
  private final ClusterSpec spec;
  private final ClusterFacts facts;
  private final AddonSupply supply;
  private final Optional<ChartQueries> queries;
  private final List<Problem> warnings = new ArrayList<>();
  private final Set<ReleaseName> removed = new HashSet<>();
  private final List<String> newApiVersions = new ArrayList<>();
  private final Set<String> claimed = new HashSet<>();
  private Optional<ChartQueries.Survey> survey = Optional.empty();

  /** {@code spec} has the settings that the profile adds, and the final Kubernetes version. */
  public FindChartChanges(Hosts hosts, ClusterSpec spec, ClusterFacts facts, AddonSupply supply) {
    this.spec = spec;
    this.facts = facts;
    this.supply = supply;
    this.queries =
        Observe.ready(spec, facts.hosts()).stream()
            .findFirst()
            .filter(_ -> facts.api().isPresent())
            .map(master -> new ChartQueries(new RemoteScripts(hosts), master));
  }

  /**
   * The changes. Without an API server, these are the installations for a new cluster.
   *
   * @throws Failure.InvalidFile if an add-on cannot be read or rendered
   * @throws Failure.Refused if an add-on would change what belongs to somebody else
   */
  public PlanCharts find() throws InterruptedException {
    List<WantedRelease> wanted = load();
    Map<ReleaseName, Release> releases = new LinkedHashMap<>();
    releases(wanted.isEmpty()).forEach(release -> releases.put(release.name(), release));
    Set<ReleaseName> listed = wanted.stream().map(WantedRelease::name).collect(Collectors.toSet());

    List<Step<Action>> removals = new ArrayList<>();
    Map<ReleaseName, List<KubeObject>> objects = new HashMap<>();
    for (Release release : releases.values()) {
      if (listed.contains(release.name())) {
        objects.put(release.name(), release.objects());
      } else {
        removed.add(release.name());
        removals.addFirst(PlanCharts.removalStep(release));
        warnOfVolumes(release.name(), release.objects());
      }
    }
    ChartQueries.Found live =
        find(objects.values().stream().flatMap(List::stream).toList(), !objects.isEmpty());

    List<Step<Action>> installs = new ArrayList<>();
    for (WantedRelease one : wanted) {
      Optional<Release> installed = Optional.ofNullable(releases.get(one.name()));
      List<KubeObject> its = objects.getOrDefault(one.name(), List.of());
      if (installed.filter(release -> isCurrent(one, release, live)).isEmpty()) {
        installs.add(install(one, installed, its, live));
      } else if (!one.addon().ignoreDrift()) {
        List<String> drift = drift(one, installed, its, live);
        if (!drift.isEmpty()) {
          installs.add(
              PlanCharts.installStep(
                  one,
                  StepReason.ADDON_DRIFTED,
                  "restore the objects of "
                      + one.addon().name()
                      + " that were changed outside of Mainstay",
                  new ChartAction.Restore(one, drift)));
        }
      }
    }
    List<Step<Action>> possible =
        !CloudNodes.blockPods(spec, facts)
            ? installs
            : CloudNodes.expectsController(spec)
                ? ControllerFirst.reorder(installs)
                : ControllerFirst.withoutBuiltIns(installs);
    return new PlanCharts(
        removals,
        possible,
        wanted.stream().map(WantedRelease::contentDigest).toList(),
        warnings,
        possible.size() == installs.size());
  }

  private List<WantedRelease> load() throws InterruptedException {
    Architecture architecture =
        facts.hosts().values().stream()
            .flatMap(host -> Architecture.of(host.architecture()).stream())
            .sorted()
            .findFirst()
            .orElse(Architecture.AMD64);
    LoadAddons addons = new LoadAddons(spec, supply, architecture);
    List<WantedRelease> wanted = new ArrayList<>();
    for (AddonSpec addon : LoadAddons.withRelease(spec)) {
      wanted.add(addons.load(addon));
    }
    return wanted;
  }

  /**
   * An API server that cannot list Secrets must not block the repair of a cluster without add-ons.
   */
  private List<Release> releases(boolean isOptional) throws InterruptedException {
    try {
      return queries.isPresent() ? queries.get().releases() : List.of();
    } catch (Failure unavailable) {
      if (isOptional) {
        return List.of();
      }
      throw unavailable;
    }
  }

  private ChartQueries.Found find(List<KubeObject> objects, boolean isNeeded)
      throws InterruptedException {
    return isNeeded && queries.isPresent()
        ? queries.get().find(objects)
        : ChartQueries.Found.NOTHING;
  }

  private static boolean isCurrent(WantedRelease wanted, Release release, ChartQueries.Found live) {
    return release.isDeployed()
        && release.latest().inputs().equals(wanted.inputs())
        && (wanted.addon().ignoreDrift()
            || live.prerequisites().containsAll(release.latest().prerequisites()));
  }

  private Step<Action> install(
      WantedRelease wanted,
      Optional<Release> installed,
      List<KubeObject> before,
      ChartQueries.Found live)
      throws InterruptedException {
    if (survey.isEmpty() && queries.isPresent()) {
      survey = Optional.of(queries.get().survey());
    }
    ChartQueries.Survey cluster = survey.orElse(ChartQueries.Survey.EMPTY);
    RenderedChart rendered =
        new RenderChart(supply.helm(), spec.kubernetes(), supply.trustsCharts())
            .render(
                wanted,
                Stream.concat(cluster.apiVersions().stream(), newApiVersions.stream()).toList());
    newApiVersions.addAll(rendered.apiVersions());

    Set<ReleaseName> staying = new HashSet<>(cluster.releases());
    staying.removeAll(removed);
    Set<ObjectId> after =
        rendered.objects().stream().map(KubeObject::id).collect(Collectors.toSet());
    Map<Boolean, List<KubeObject>> stays =
        before.stream().collect(Collectors.partitioningBy(object -> after.contains(object.id())));
    warnOfVolumes(wanted.name(), stays.getOrDefault(false, List.of()));
    // an unfinished revision was applied only in part, so a difference from it is no drift
    List<String> drift =
        installed.filter(Release::isDeployed).isPresent()
            ? drift(wanted, installed, stays.getOrDefault(true, List.of()), live)
            : List.of();
    LiveObjects existing =
        find(
                Stream.concat(rendered.prerequisites().stream(), rendered.objects().stream())
                    .toList(),
                true)
            .objects();
    Step<Action> step =
        new PlanInstall(wanted, rendered, installed, existing, staying, claimed).step(drift);
    Stream.concat(rendered.prerequisites().stream(), rendered.objects().stream())
        .map(KubeObject::id)
        .filter(ObjectId::isCrd)
        .map(ObjectId::name)
        .forEach(claimed::add);
    return step;
  }

  private List<String> drift(
      WantedRelease wanted,
      Optional<Release> installed,
      List<KubeObject> objects,
      ChartQueries.Found live)
      throws InterruptedException {
    return new FindDrift(queries.orElseThrow(), warnings)
        .find(wanted.addon(), objects, live.objects(), PlanInstall.diffText(wanted, installed));
  }

  private void warnOfVolumes(ReleaseName release, List<KubeObject> deleted) {
    deleted.stream()
        .filter(KeptObjects::takesVolumesAlong)
        .forEach(object ->
            warnings.add(
                Problem.warning(
                    ChartError.ADDON_DELETES_VOLUMES,
                    "addons." + release.name(),
                    "Kubernetes will delete the volumes of %s, because its persistentVolumeClaimRetentionPolicy says so"
                        .formatted(object.id().shown("")),
                    "To keep the volumes, first set"
                        + " `persistentVolumeClaimRetentionPolicy.whenDeleted` of the StatefulSet"
                        + " to Retain.")));
  }
}
