package dev.mainstay.features.autopilot.scaling;

import dev.mainstay.cluster.logbook.Logbook;
import dev.mainstay.cluster.logbook.LogbookStore;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.Observation;
import dev.mainstay.cluster.pipeline.PlanInput;
import dev.mainstay.cluster.pipeline.StatusProbe;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.features.autopilot.AutopilotError;
import dev.mainstay.features.servers.Inventory;
import dev.mainstay.features.servers.Prices;
import dev.mainstay.features.servers.ProviderTypes;
import dev.mainstay.features.servers.ServerError;
import dev.mainstay.features.servers.TakeInventory;
import dev.mainstay.features.servers.providers.LoadBalancer;
import dev.mainstay.features.servers.providers.Provider;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.autopilot.Change;
import dev.mainstay.model.file.AutopilotKeys;
import dev.mainstay.model.provider.NodeGroups;
import dev.mainstay.model.provider.Placement;
import dev.mainstay.ssh.Hosts;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Explains in the status what scaling does. Autopilot itself makes the changes. */
public final class ScalingFeature implements Feature {
  /** The servers of an apply are listed before it takes the lock, and before a person answers. */
  @Override
  public void observe(Observation observation) {
    PlanInput input = observation.input();
    Logbook logbook = input.find(Logbook.class).orElse(Logbook.NONE);
    for (NodeSpec node : input.spec().nodes()) {
      if (input.scope().logged().isEmpty()
          && input.facts().unreachable().containsKey(node.name())
          && Placement.of(input.spec(), node).isPresent()
          && logbook.hasDone(change ->
              change.kind() == Change.Kind.SHRINK && change.nodeName().equals(node.name()))) {
        throw new Failure.Refused(
            AutopilotError.AUTOPILOT_DECISION_OUTDATED,
            "autopilot has removed " + node.name() + " since the servers were listed",
            "Nothing was changed. Run the same command again.");
      }
    }
  }

  @Override
  public List<Problem> warnings(PlanInput input) {
    return assess(input.cluster());
  }

  @Override
  public List<Problem> assess(ClusterState cluster) {
    return check(cluster.spec());
  }

  /** The warning if {@code spec} has only one of the two keys that scaling needs. */
  public static List<Problem> check(ClusterSpec spec) {
    boolean hasRule = spec.get(AutopilotKeys.AUTOPILOT).scale().isPresent();
    if (hasRule == !NodeGroups.scaled(spec).isEmpty()) {
      return List.of();
    }
    return List.of(
        Problem.warning(
            ScalingError.SCALING_OFF,
            "autopilot.scale",
            hasRule
                ? "has no effect, because no group has a range as its count"
                : "is not set, so no group is scaled",
            "Set both `count: {min: N, max: N}` and `autopilot: {scale: {}}`, or neither."));
  }

  @Override
  public StatusProbe statusProbe(Hosts hosts, Clock clock) {
    return (cluster, _) -> new StatusProbe.Findings(explain(hosts, cluster, clock));
  }

  private static List<Problem> explain(Hosts hosts, ClusterState cluster, Clock clock)
      throws InterruptedException {
    ClusterSpec spec = cluster.file();
    if (!Scaler.isOn(spec) || cluster.facts().api().isEmpty()) {
      return List.of();
    }
    try {
      Logbook logbook = new LogbookStore(hosts).read(spec, cluster.facts()).logbook();
      Load load =
          new LiveLoad(
              hosts,
              cluster.facts().readyMasters(spec),
              new Listed(hosts, spec, ProviderTypes.of(spec)));
      return Assessment.of(spec, logbook, load, clock.instant())
          .explain(spec.get(AutopilotKeys.AUTOPILOT).scale().orElseThrow().downAfter());
    } catch (Failure unknown) {
      // The status has its own warning about the provider.
      return unknown.code() == ServerError.SERVERS_UNKNOWN
          ? List.of()
          : List.of(Queries.unchecked("autopilot.scale", "what the scaled groups need"));
    }
  }

  private record Listed(Hosts hosts, ClusterSpec spec, Provider provider)
      implements LiveLoad.Servers {
    @Override
    public Inventory inventory() throws InterruptedException {
      return new TakeInventory(
              NodeGroups.withoutServers(spec), provider, hosts, Optional.of(Duration.ofSeconds(5)))
          .take(Inventory.NONE, Set.of())
          .withBalancer(spec.get(LoadBalancer.KEY));
    }

    @Override
    public Prices prices() throws InterruptedException {
      return Prices.query(provider, spec);
    }
  }
}
