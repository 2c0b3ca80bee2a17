package dev.mainstay.cluster.changes;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.Features;
import dev.mainstay.cluster.adoption.AdoptionGuard;
import dev.mainstay.cluster.adoption.PlanAdoption;
import dev.mainstay.cluster.hosts.containerd.RegistryCredentials;
import dev.mainstay.cluster.hosts.preflight.CheckPorts;
import dev.mainstay.cluster.hosts.preflight.Preflight;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;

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
    facts.requireAllReachable("adopt a cluster");
    List<Problem> problems = new ArrayList<>(Preflight.check(spec, facts));
    problems.addAll(new CheckPorts(hosts).check(spec, facts));
    CheckHosts.requireNoErrors(problems);
    RegistryCredentials.requireAll(spec, System.getenv());
    // A bundle can take minutes to get, so a file with the wrong version is refused first.
    AdoptionGuard.Inspection inspection = new AdoptionGuard(hosts, clock).check(spec, facts);
    Bundle bundle = source.forAll(spec.kubernetes(), facts.hosts().values());
    AdoptionGuard.refuseDowngrade(inspection, bundle);
    problems.addAll(inspection.warnings());
    return new Changes(
            spec,
            facts,
            bundle,
            List.of(),
            new PlanAdoption(spec, facts, bundle, Features.files(spec), inspection).plan(),
            problems)
        .limitedTo("the first part of the adoption");
  }
}
