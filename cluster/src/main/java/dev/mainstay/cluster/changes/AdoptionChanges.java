package dev.mainstay.cluster.changes;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.adopt.AdoptionGuard;
import dev.mainstay.cluster.adopt.PlanAdoption;
import dev.mainstay.cluster.containerd.RegistryCredentials;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.ObservationError;
import dev.mainstay.cluster.provision.CheckPorts;
import dev.mainstay.cluster.provision.Preflight;
import dev.mainstay.cluster.remote.Logins;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** Checks the hosts and plans an apply for a cluster that has nodes to adopt. */
final class AdoptionChanges {
  private final Hosts hosts;
  private final Clock clock;

  AdoptionChanges(Hosts hosts, Clock clock) {
    this.hosts = hosts;
    this.clock = clock;
  }

  /** Throws as {@link PlanChanges#plan} does. */
  Changes plan(ClusterSpec spec, ClusterFacts facts, PlanChanges.BundleSource source)
      throws InterruptedException {
    if (!facts.unreachable().isEmpty()) {
      throw Logins.unreachable(
          ObservationError.HOSTS_UNREACHABLE,
          List.copyOf(new TreeMap<>(facts.unreachable()).values()),
          "Nothing was changed. All hosts must be reachable to adopt a cluster.",
          true);
    }
    List<Problem> problems = new ArrayList<>(Preflight.check(spec, facts));
    problems.addAll(new CheckPorts(hosts).check(spec, facts));
    List<Problem> errors = problems.stream().filter(Problem::isError).toList();
    if (!errors.isEmpty()) {
      throw PlanChanges.preflightFailed(errors);
    }
    RegistryCredentials.requireAll(spec, System.getenv());
    Bundle bundle = source.forAll(spec.kubernetes(), facts.hosts().values());
    AdoptionGuard.Inspection inspection =
        new AdoptionGuard(hosts, clock).check(spec, facts, bundle);
    problems.addAll(inspection.warnings());
    return Changes.ofAdoption(
        spec, facts, bundle, new PlanAdoption(spec, facts, bundle, inspection).plan(), problems);
  }
}
