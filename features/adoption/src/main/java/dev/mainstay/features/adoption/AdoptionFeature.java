package dev.mainstay.features.adoption;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.Features;
import dev.mainstay.cluster.changes.CheckHosts;
import dev.mainstay.cluster.hosts.containerd.RegistryCredentials;
import dev.mainstay.cluster.hosts.preflight.CheckPorts;
import dev.mainstay.cluster.hosts.preflight.Preflight;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.NodeFiles;
import dev.mainstay.cluster.pipeline.PlanTask;
import dev.mainstay.cluster.pipeline.Section;
import dev.mainstay.engine.FanOut;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.FirewallSpec;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.Problem;
import dev.mainstay.model.failover.FailoverSpec;
import dev.mainstay.model.file.FailoverKeys;
import dev.mainstay.model.file.FirewallKeys;
import dev.mainstay.model.file.PodEncryptionKey;
import dev.mainstay.ssh.Hosts;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Takes over the nodes of a kubeadm cluster, in a plan that precedes the first ordinary one. */
public final class AdoptionFeature implements Feature {
  @Override
  public Optional<FirstPlan> firstPlan(
      Hosts hosts,
      ClusterSpec file,
      ClusterFacts facts,
      Clock clock,
      FanOut.Task<KubernetesVersion, Bundle> bundles)
      throws InterruptedException {
    if (!facts.anyHost(host -> host.awaitsAdoption(file))) {
      return Optional.empty();
    }
    facts.requireAllReachable("adopt a cluster");
    List<Problem> problems = new ArrayList<>(Preflight.check(file, facts));
    problems.addAll(new CheckPorts(hosts).check(file, facts));
    CheckHosts.requireNoErrors(problems);
    RegistryCredentials.requireAll(file, System.getenv());
    // A bundle can take minutes to get, so a file with the wrong version is refused first.
    AdoptionGuard.Inspection inspection = new AdoptionGuard(hosts, clock).check(file, facts);
    Bundle bundle = bundles.apply(file.kubernetes());
    AdoptionGuard.refuseDowngrade(inspection, bundle);
    problems.addAll(inspection.warnings());
    // The firewall, encryption and fast failover start with the next plan, which delivers them.
    NodeFiles files =
        Features.files(
            file.with(FailoverKeys.FAILOVER, FailoverSpec.DEFAULT)
                .with(FirewallKeys.FIREWALL, FirewallSpec.DEFAULT)
                .with(PodEncryptionKey.ENCRYPT, Optional.empty()));
    return Optional.of(
        new FirstPlan(
            "the first part of the adoption",
            bundle,
            new PlanAdoption(file, facts, bundle, files, inspection).plan(),
            problems));
  }

  /** Declares the phases of that plan for {@code --only}. */
  @Override
  public List<PlanTask> tasks() {
    PlanTask task = new PlanTask(Section.START, _ -> {}).when(_ -> false).repairsNothing();
    PlanAdoption.PHASES.forEach(path -> task.phase(path, ""));
    return List.of(task);
  }
}
