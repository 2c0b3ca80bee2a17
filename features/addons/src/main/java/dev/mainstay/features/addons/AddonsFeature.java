package dev.mainstay.features.addons;

import dev.mainstay.bundle.addons.AddonSupply;
import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.cluster.health.NodeStartup;
import dev.mainstay.cluster.nodes.cloud.CloudFeature;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.pipeline.AddonWork;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.Observation;
import dev.mainstay.cluster.pipeline.PlanInput;
import dev.mainstay.cluster.pipeline.PlanTask;
import dev.mainstay.cluster.pipeline.Section;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Step;
import dev.mainstay.features.addons.helm.ChartAction;
import dev.mainstay.features.addons.helm.ChartHealth;
import dev.mainstay.features.addons.helm.FindChartChanges;
import dev.mainstay.features.addons.helm.PlanCharts;
import dev.mainstay.features.addons.releases.ChartError;
import dev.mainstay.features.servers.providers.LoadBalancer;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Installs, repairs and removes add-ons after everything that they may depend on. */
public final class AddonsFeature implements Feature {
  @Override
  public Optional<Class<? extends Feature>> precedes() {
    return Optional.of(CloudFeature.class);
  }

  /** While the API is down or the load balancer is unknown, the next plan inspects the add-ons. */
  @Override
  public void observe(Observation observation) throws InterruptedException {
    Optional<AddonSupply> supply = observation.addons();
    PlanCharts changes =
        supply.isEmpty()
                || LoadBalancer.isAwaited(observation.input().spec())
                || observation.input().facts().isApiDown(observation.input().spec())
            ? PlanCharts.NOT_INSPECTED
            : changes(observation, supply.get());
    changes.warnings().forEach(observation::warn);
    observation.record(changes);
    observation.record(changes.summary());
  }

  /**
   * Add-ons are installed by the last plan of an upgrade, and the earlier plans only check them.
   * They cannot wait that long if one replaces a removed add-on, or if the nodes need one to start.
   */
  private static PlanCharts changes(Observation observation, AddonSupply supply)
      throws InterruptedException {
    PlanInput input = observation.input();
    ClusterSpec spec = input.spec();
    PlanCharts last =
        FindChartChanges.find(
            observation.hosts(),
            spec.with(observation.finalVersion()),
            input.facts(),
            input.bundle(),
            supply);
    if (spec.kubernetes().equals(observation.finalVersion())) {
      return last;
    }
    return last.removals().isEmpty() && !NodeStartup.needsAddonNow(spec, input.facts())
        ? last.withoutInstalls()
        : FindChartChanges.find(observation.hosts(), spec, input.facts(), input.bundle(), supply);
  }

  @Override
  public List<PlanTask> tasks() {
    return List.of(
        new PlanTask(
                Section.WORKLOADS,
                plan ->
                    plan.input()
                        .find(PlanCharts.class)
                        .ifPresent(charts -> charts.addTo(plan.draft(), plan.draft().ids())))
            .reportedAs(ChartError.ADDON_UNHEALTHY)
            .phase(AddonWork.REMOVE, "remove add-ons")
            .phase(AddonWork.INSTALL, "install and upgrade add-ons, one at a time"));
  }

  @Override
  public List<Problem> review(Hosts hosts, PlanInput input, Plan<Action> plan)
      throws InterruptedException {
    ClusterState cluster = input.cluster();
    return new FindLocalVolumes(hosts).find(cluster.spec(), cluster.facts());
  }

  @Override
  public List<Loss> losses(Hosts hosts, ClusterState cluster, Plan<Action> plan)
      throws InterruptedException {
    List<Loss> losses = new ArrayList<>();
    for (Step<Action> step : plan.steps()) {
      if (step.action() instanceof ChartAction action && cluster.facts().api().isPresent()) {
        losses.addAll(
            action.losses(
                new RemoteScripts(hosts),
                Observe.ready(cluster.spec(), cluster.facts().hosts()).getFirst()));
      }
    }
    return losses;
  }

  @Override
  public List<Problem> probe(Hosts hosts, ClusterState cluster) throws InterruptedException {
    return new ChartHealth(hosts).check(cluster.spec(), cluster.facts());
  }
}
