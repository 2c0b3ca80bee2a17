package dev.mainstay.features.autopilot.run;

import dev.mainstay.cluster.discovery.FindNodes;
import dev.mainstay.cluster.health.ClusterHealth;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.status.ClusterStatus;
import dev.mainstay.cluster.status.ShowStatus;
import dev.mainstay.engine.FanOut;
import dev.mainstay.features.autopilot.policy.Observations;
import dev.mainstay.features.autopilot.replacement.AppliedSpec;
import dev.mainstay.features.autopilot.replacement.Evidence;
import dev.mainstay.features.autopilot.replacement.KnownAbsent;
import dev.mainstay.features.autopilot.scaling.Scaler;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.NodeName;
import dev.mainstay.ssh.Hosts;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Mutable: queries the hosts for one decision. */
public final class LiveObservations implements Observations {
  private final Hosts hosts;
  private final Hosts present;
  private final LocatedCluster cluster;
  private final ClusterSpec file;
  private final Searches searches;
  private final FanOut.Task<KubernetesVersion, KubernetesVersion> patches;
  private final FanOut.Task<Hosts, Scaler.Needs> scaling;
  private final Clock clock;
  private final Evidence evidence;
  private Optional<FindNodes.Found> found;

  /** {@code patches} finds the newest patch release of a version. */
  public LiveObservations(
      Hosts hosts,
      LocatedCluster cluster,
      ClusterSpec file,
      Searches searches,
      FanOut.Task<KubernetesVersion, KubernetesVersion> patches,
      FanOut.Task<Hosts, Scaler.Needs> scaling,
      Clock clock) {
    this.scaling = scaling;
    this.hosts = hosts;
    this.present = new KnownAbsent(hosts, cluster.presence().missing());
    this.cluster = cluster;
    this.file = file;
    this.searches = searches;
    this.patches = patches;
    this.clock = clock;
    this.evidence = cluster.evidence(hosts, file, clock);
    this.found = cluster.found();
  }

  /** The machines that are missing, and were not found elsewhere. */
  public Set<NodeName> absent() {
    return found
        .map(result -> LocatedCluster.stillMissing(presence(), result))
        .orElse(presence().missing());
  }

  @Override
  public Evidence evidence() {
    return evidence;
  }

  private FindNodes.Presence presence() {
    return cluster.presence();
  }

  @Override
  public FindNodes.Found search(boolean isUrgent) throws InterruptedException {
    if (found.isEmpty()) {
      found =
          Optional.of(
              searches.find(
                  hosts, cluster.spec(), file, presence().missing(), isUrgent, clock.instant()));
    }
    return found.get();
  }

  @Override
  public Optional<String> whyDegraded() throws InterruptedException {
    Optional<String> incomplete = whyIncomplete();
    if (incomplete.isPresent()) {
      return incomplete;
    }
    ClusterStatus status = new ShowStatus(present, clock).show(applied(), Duration.ofSeconds(30));
    return status.isHealthyExceptForWorkloads()
        ? Optional.empty()
        : status.problems().stream()
            .filter(problem -> problem.isError() && !problem.code().concernsOnlyWorkloads())
            .map(ClusterHealth::line)
            .findFirst()
            .or(() -> Optional.of("its status is " + status.state().word()));
  }

  @Override
  public Optional<String> whyIncomplete() throws InterruptedException {
    Optional<String> unreachable =
        cluster.spec().nodes().stream()
            .filter(node -> !presence().present().containsKey(node.name()))
            .map(node -> node.name() + " is unreachable")
            .findFirst();
    return unreachable.isPresent()
        ? unreachable
        : MaintenanceGates.whyIncomplete(new Observe(present, clock), cluster.spec());
  }

  @Override
  public KubernetesVersion newestPatch() throws InterruptedException {
    return patches.apply(cluster.spec().kubernetes());
  }

  @Override
  public Scaler.Needs scaling() throws InterruptedException {
    return scaling.apply(present);
  }

  private ClusterSpec applied() {
    return new AppliedSpec(cluster.reading().logbook(), file).toPlan(List.of());
  }
}
