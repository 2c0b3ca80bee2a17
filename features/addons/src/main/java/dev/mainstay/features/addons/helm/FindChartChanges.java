package dev.mainstay.features.addons.helm;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.addons.AddonSupply;
import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.Step;
import dev.mainstay.features.addons.charts.Chart;
import dev.mainstay.features.addons.charts.LoadAddons;
import dev.mainstay.features.addons.charts.RenderChart;
import dev.mainstay.features.addons.charts.RenderedChart;
import dev.mainstay.features.addons.charts.WantedRelease;
import dev.mainstay.features.addons.objects.LiveObjects;
import dev.mainstay.features.addons.releases.ChartQueries;
import dev.mainstay.features.addons.releases.ClusterView;
import dev.mainstay.features.addons.releases.Release;
import dev.mainstay.features.addons.releases.ReleaseName;
import dev.mainstay.model.AddonSpec;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Mutable: compares the add-ons of a cluster file with the releases in the cluster. Changes
 * nothing.
 *
 * <pre>
 * 1. A release of Mainstay's that the file does not list is removed.
 * 2. A finished release whose inputs are unchanged is only checked for drift. Its chart is not
 *    rendered, which is faster, and which keeps charts with random output from changing every time.
 * 3. Every other chart is rendered, and a dry run shows how its objects change.
 * </pre>
 */
public final class FindChartChanges {
  private final ClusterSpec spec;
  private final AddonSupply supply;
  private final Optional<ChartQueries> queries;
  private final List<Problem> warnings = new ArrayList<>();

  /** {@code queries} is empty for a cluster that does not exist yet. */
  FindChartChanges(ClusterSpec spec, AddonSupply supply, Optional<ChartQueries> queries) {
    this.spec = spec;
    this.supply = supply;
    this.queries = queries;
  }

  /**
   * The changes. Without an API server, these are the installations for a new cluster.
   *
   * @param spec with the settings that the profile adds, and the final Kubernetes version
   * @throws Failure.InvalidFile if an add-on cannot be read or rendered
   * @throws Failure.Refused if an add-on would change what belongs to somebody else, or the API
   *     server rejects it
   */
  public static PlanCharts find(
      Hosts hosts, ClusterSpec spec, ClusterFacts facts, Bundle bundle, AddonSupply supply)
      throws InterruptedException {
    Optional<ChartQueries> queries =
        Observe.ready(spec, facts.hosts()).stream()
            .findFirst()
            .filter(_ -> facts.api().isPresent())
            .map(master -> new ChartQueries(new RemoteScripts(hosts), master));
    if (queries.isEmpty() && facts.api().isPresent()) {
      return PlanCharts.NOT_INSPECTED;
    }
    PlanCharts all = new FindChartChanges(spec, supply, queries).find(bundle);
    return ControllerFirst.order(spec, facts, all);
  }

  public PlanCharts find(Bundle bundle) throws InterruptedException {
    LoadAddons files = new LoadAddons(spec, supply, bundle);
    Map<ReleaseName, WantedRelease> wanted = new LinkedHashMap<>();
    for (AddonSpec addon : LoadAddons.withRelease(spec)) {
      wanted.put(ReleaseName.of(addon), files.load(addon));
    }
    List<Release> releases;
    try {
      releases = queries.isPresent() ? queries.get().releases() : List.of();
    } catch (Failure unavailable) {
      if (!wanted.isEmpty()) {
        throw unavailable;
      }
      // An API server that cannot list Secrets must not block the repair of a cluster without
      // add-ons.
      return new PlanCharts(
          List.of(), List.of(), List.of(), List.of(unavailable.asProblem().asWarning()), false);
    }
    return wanted.isEmpty() && releases.isEmpty() ? PlanCharts.NONE : compare(wanted, releases);
  }

  private PlanCharts compare(Map<ReleaseName, WantedRelease> wanted, List<Release> releases)
      throws InterruptedException {
    ClusterView cluster =
        queries.isPresent()
            ? ClusterView.observe(queries.get(), releases)
            : ClusterView.ofNewCluster();
    List<Step<Action>> removals = new ArrayList<>();
    Map<ReleaseName, Release> unchanged = new HashMap<>();
    List<KubeObject> watched = new ArrayList<>();
    for (Release release : releases.reversed()) {
      WantedRelease one = wanted.get(release.name());
      if (one == null) {
        PlanRemoval removal = PlanRemoval.of(cluster, release);
        warnings.addAll(removal.deletions().warnings());
        removals.add(
            PlanCharts.removalStep(new ChartAction.Remove(release.name(), removal.changes())));
      } else if (one.isInstalledAs(release)) {
        unchanged.put(release.name(), release);
        watched.addAll(one.addon().ignoreDrift() ? List.of() : release.objects());
      }
    }
    LiveObjects live = cluster.find(cluster.served().byId(watched).values());
    List<Step<Action>> installs = new ArrayList<>();
    for (WantedRelease one : wanted.values()) {
      Release release = unchanged.get(one.name());
      if (release != null && one.addon().ignoreDrift()) {
        continue;
      }
      if (release != null
          && release.latest().prerequisites().stream().allMatch(cluster::hasPrerequisite)) {
        repair(cluster, one, release, live).ifPresent(installs::add);
      } else {
        installs.add(install(cluster, one));
      }
    }
    return new PlanCharts(
        removals,
        installs,
        wanted.values().stream().map(WantedRelease::contentDigest).toList(),
        warnings,
        true);
  }

  private Optional<Step<Action>> repair(
      ClusterView cluster, WantedRelease wanted, Release release, LiveObjects live)
      throws InterruptedException {
    PlanRepair plan = PlanRepair.of(cluster, wanted, release, live);
    warnings.addAll(plan.warnings(wanted.addon()));
    warnings.addAll(wanted.unmatchedIgnores(release.objects()));
    return plan.objects().isEmpty()
        ? Optional.empty()
        : Optional.of(
            PlanCharts.installStep(
                wanted,
                StepReason.ADDON_DRIFTED,
                "restore the objects of "
                    + wanted.addon().name()
                    + " that were changed outside of Mainstay",
                new ChartAction.Restore(
                    wanted,
                    plan.changes(),
                    wanted.diffText(Optional.of(release), Optional.empty()))));
  }

  private Step<Action> install(ClusterView cluster, WantedRelease wanted)
      throws InterruptedException {
    supply.note(Message.of("Planning the add-on %s.", wanted.addon().name()));
    Optional<Release> installed = cluster.release(wanted.name());
    if (installed.filter(release -> !release.latest().isOurs()).isPresent()) {
      throw PlanInstall.foreignRelease(wanted.name());
    }
    RenderChart renderer = new RenderChart(supply.helm(), spec.kubernetes(), supply.trustsCharts());
    RenderedChart rendered = renderer.forPlan(wanted, cluster);
    PlanInstall plan = PlanInstall.of(cluster, wanted, rendered);
    warnings.addAll(plan.warnings());
    ChartAction.Install action =
        new ChartAction.Install(
            wanted,
            renderer,
            rendered,
            plan.changes(),
            wanted.diffText(installed, Optional.of(rendered.context())));
    return PlanCharts.installStep(
        wanted,
        installed
            .map(release ->
                release.isDeployed() ? StepReason.ADDON_DIFFERS : StepReason.ADDON_UNFINISHED)
            .orElse(StepReason.ADDON_MISSING),
        describe(action, installed),
        action);
  }

  private static String describe(ChartAction.Install install, Optional<Release> installed) {
    WantedRelease wanted = install.wanted;
    String name = wanted.addon().name();
    boolean hasVersion = wanted.chart() instanceof Chart.OnDisk;
    if (installed.isEmpty()) {
      return "install "
          + name
          + (hasVersion ? " " + install.rendered.version() : "")
          + " in the namespace "
          + wanted.addon().namespace();
    }
    Release release = installed.get();
    String before = release.revisions().getFirst().chartVersion();
    return (release.isPending()
            ? "repair the interrupted release of " + name + ", then upgrade it"
            : "upgrade " + name + (release.isDeployed() ? "" : ", whose last revision failed"))
        + (hasVersion && !before.equals(install.rendered.version())
            ? " (chart " + before + " to " + install.rendered.version() + ")"
            : "")
        + (install.changes.isEmpty() ? "; no object changes" : "");
  }
}
