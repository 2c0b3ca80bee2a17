package dev.mainstay.cluster.spares;

import dev.mainstay.bundle.Artifact;
import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.HostPaths;
import dev.mainstay.cluster.facts.NodeIdentity;
import dev.mainstay.cluster.hosts.containerd.ContainerdFiles;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.NodeFiles;
import dev.mainstay.cluster.pipeline.Observation;
import dev.mainstay.cluster.pipeline.PlanTask;
import dev.mainstay.cluster.pipeline.Planning;
import dev.mainstay.cluster.pipeline.Section;
import dev.mainstay.cluster.pipeline.StatusProbe;
import dev.mainstay.cluster.plan.BundleImages;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Step;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The {@code spares} key. No step depends on a spare, and no problem of a spare blocks a plan. */
public final class SparesFeature implements Feature {
  public static final String PHASE = "spares/prepare";

  /** The spares that a plan may prepare. */
  record Usable(List<Spare> spares) {}

  @Override
  public List<String> paths() {
    return List.of(HostPaths.SPARE, SpareRecord.ARTIFACTS);
  }

  /** A host that joins is no longer a spare. */
  @Override
  public NodeFiles files(ClusterSpec spec) {
    return (_, host) ->
        paths().stream().filter(host.installed()::hasFile).map(HostFile::absent).toList();
  }

  @Override
  public List<Problem> preflight(Hosts hosts, ClusterState cluster, Purpose purpose)
      throws InterruptedException {
    if (purpose != Purpose.CHECK) {
      return List.of();
    }
    return new InspectSpares(hosts, Clock.systemUTC())
        .check(cluster, Set.of(Spare.State.READY, Spare.State.UNPREPARED)).stream()
            .flatMap(spare -> spare.problems().stream())
            .toList();
  }

  @Override
  public void observe(Observation observation) throws InterruptedException {
    ClusterState cluster = observation.input().cluster();
    // In both cases another plan follows.
    if (cluster.facts().isApiDown(cluster.spec())
        || !cluster.spec().kubernetes().equals(observation.finalVersion())) {
      return;
    }
    List<Spare> spares =
        new InspectSpares(observation.hosts(), Clock.systemUTC())
            .check(cluster, Set.of(Spare.State.UNPREPARED));
    spares.forEach(spare -> spare.errorsAsWarnings().forEach(observation::warn));
    observation.record(new Usable(spares.stream().filter(Spare::isUsable).toList()));
  }

  /** The task comes last, because several others wait for all earlier steps. */
  @Override
  public List<PlanTask> tasks() {
    return List.of(
        new PlanTask(Section.SPARES, SparesFeature::plan)
            .reportedAs(SpareError.SPARE_NOT_PREPARED)
            .phase(PHASE, "prepare spares"));
  }

  private static void plan(Planning plan) {
    plan.input()
        .find(Usable.class)
        .ifPresent(usable -> usable.spares().forEach(spare -> plan(plan, spare)));
  }

  private static void plan(Planning plan, Spare spare) {
    ClusterSpec spec = plan.spec();
    NodeSpec node = spare.node();
    HostFacts host = spare.host().orElseThrow();
    Bundle bundle = plan.input().bundle();
    if (Architecture.of(host.architecture()).filter(bundle.architectures()::contains).isEmpty()) {
      return;
    }
    List<Artifact> artifacts =
        bundle.on(host.architecture()).artifacts().stream()
            .filter(artifact -> node.isMaster() || artifact.roles().contains(node.role()))
            .toList();
    SpareRecord wanted =
        new SpareRecord(
            Optional.of(
                new NodeIdentity(
                    plan.input().clusterId(),
                    spec.name().value(),
                    node.name().value(),
                    "spare",
                    host.machine().machineId())),
            Optional.of(spec.kubernetes()),
            artifacts.stream().map(Artifact::sha256).collect(Collectors.toSet()));
    if (spare.state() == Spare.State.READY
        && spare.recorded().identity().equals(wanted.identity())
        && spare.recorded().artifacts().containsAll(wanted.artifacts())) {
      return;
    }
    // The script depends on the role and the pool, and may mount a disk over what is installed now.
    boolean onlyStages =
        spec.nodes().stream().anyMatch(one -> spec.settingsOf(one).host().prepare().isPresent());
    plan.draft()
        .add(
            PHASE,
            node,
            StepReason.SPARE_NOT_PREPARED,
            (onlyStages
                    ? "copy the artifacts of Kubernetes %s; a join installs them after the"
                        + " `host.prepare` script"
                    : "install the artifacts of Kubernetes %s, start containerd and import the"
                        + " images")
                .formatted(spec.kubernetes()),
            Disruption.NONE,
            // The reboot of an only master interrupts the cluster lock, which fails all other
            // steps.
            plan.draft().plan().steps().stream()
                .filter(step -> step.disrupts() == Disruption.CONTROL_PLANE)
                .map(Step::id)
                .collect(Collectors.toSet()),
            new PrepareSpare(
                node,
                wanted,
                artifacts.stream()
                    .filter(artifact -> !host.installed().artifacts().contains(artifact.sha256()))
                    .toList(),
                onlyStages
                    ? List.of()
                    : ContainerdFiles.withoutRegistries(
                        spec.settingsOf(node).containerd(),
                        host,
                        BundleImages.require(bundle, "pause"))));
  }

  @Override
  public StatusProbe statusProbe(Hosts hosts, Clock clock) {
    return new SparesProbe(new InspectSpares(hosts, clock));
  }
}
