package dev.mainstay.features.volumes.rebuild;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.Milestone;
import dev.mainstay.cluster.pipeline.Observation;
import dev.mainstay.cluster.pipeline.PlanInput;
import dev.mainstay.cluster.pipeline.PlanTask;
import dev.mainstay.cluster.pipeline.Planning;
import dev.mainstay.cluster.pipeline.Scope;
import dev.mainstay.cluster.pipeline.Section;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.FanOut;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Step;
import dev.mainstay.features.volumes.ClusterVolumes;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.features.volumes.VolumeReason;
import dev.mainstay.features.volumes.rebuild.ClaimData.Fate;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Adds the rest of an unfinished rebuild to each apply. */
public final class RebuildFeature implements Feature {
  private static final String RELEASE = "rebuild/release";
  private static final String RESTORE = "rebuild/volumes";
  private static final String FINISH = "rebuild/finish";

  /** {@code waiting} are the claims that still wait for a decision. */
  private record Unfinished(RebuildRecord.Stored stored, List<ClaimData> waiting) {}

  @Override
  public List<String> paths() {
    return List.of(RebuildRecord.PATH);
  }

  private static Optional<NodeSpec> holder(ClusterSpec spec, ClusterFacts facts) {
    return spec.masters().stream()
        .filter(master ->
            facts.hostMatches(
                master, host -> host.isNode() && host.installed().hasFile(RebuildRecord.PATH)))
        .findFirst();
  }

  /** A host may have become part of a new cluster after a rebuild had begun on it. */
  private static Optional<RebuildRecord.Stored> read(
      Hosts hosts, ClusterSpec spec, ClusterFacts facts) {
    return holder(spec, facts)
        .flatMap(master -> RebuildRecord.read(new RemoteScripts(hosts), master))
        .filter(stored -> facts.clusterId().equals(Optional.of(stored.content().clusterId())));
  }

  @Override
  public Optional<FirstPlan> firstPlan(
      Hosts hosts,
      ClusterSpec file,
      ClusterFacts facts,
      Clock clock,
      FanOut.Task<KubernetesVersion, Bundle> bundle)
      throws InterruptedException {
    Optional<RebuildRecord.Stored> stored =
        read(hosts, file, facts).filter(one -> one.content().stage() == RebuildRecord.Stage.BEGUN);
    if (stored.isEmpty()) {
      return Optional.empty();
    }
    Step<Action> step =
        Steps.onCluster(
            RELEASE,
            VolumeReason.VOLUME_CHANGE_ASKED,
            "unbind the claims from the volumes that were lost, so that their pods wait",
            Set.of(),
            new ReleaseClaims(stored.get()));
    return Optional.of(
        new FirstPlan(
            "the protection of the claims",
            bundle.apply(file.kubernetes()),
            new Plan<>(
                List.of(
                    new Phase<>(
                        RELEASE, "protect the claims of a rebuilt cluster", List.of(step)))),
            List.of()));
  }

  /** Autopilot leaves a rebuild to the person who has started it. */
  @Override
  public void observe(Observation observation) {
    PlanInput input = observation.input();
    if (input.scope().logged().isEmpty() && input.facts().api().isPresent()) {
      read(observation.hosts(), input.spec(), input.facts())
          .ifPresent(stored -> {
            List<ClaimData> waiting =
                waiting(observation.hosts(), input.cluster(), stored.content());
            waiting.forEach(claim -> observation.warn(claim.decision().asWarning()));
            observation.record(new Unfinished(stored, waiting));
          });
    }
  }

  private static List<ClaimData> waiting(Hosts hosts, ClusterState cluster, RebuildRecord rebuild) {
    if (rebuild.claims(Fate.WAIT).isEmpty()) {
      return List.of();
    }
    ClusterVolumes volumes =
        VolumeContext.of(
                cluster.spec(), cluster.facts(), new RemoteScripts(hosts), Clock.systemUTC())
            .volumes();
    return rebuild.claims(Fate.WAIT).stream().filter(claim -> claim.lacksVolume(volumes)).toList();
  }

  @Override
  public List<PlanTask> tasks() {
    return List.of(
        // The add-ons wait for all steps of earlier sections, so none can create an empty claim.
        new PlanTask(Section.CLUSTER_SETTINGS, RebuildFeature::restore)
            .reportedAs(RebuildError.REBUILD_UNFINISHED)
            .phase(RESTORE, "restore the volumes of a rebuilt cluster"),
        new PlanTask(Section.SPARES, RebuildFeature::finish)
            .reportedAs(RebuildError.REBUILD_UNFINISHED)
            .phase(FINISH, "finish the rebuild"));
  }

  private static void restore(Planning plan) {
    plan.input()
        .find(Unfinished.class)
        .filter(unfinished -> unfinished.stored().content().hasWork())
        .map(unfinished -> new FillClaims(unfinished.stored()))
        .ifPresent(fill ->
            plan.draft()
                .add(
                    RESTORE,
                    Steps.onCluster(
                        RESTORE,
                        VolumeReason.VOLUME_CHANGE_ASKED,
                        fill.claims().isEmpty()
                            ? "bind the claims to the data on the surviving nodes"
                            : "create the volumes of " + ClaimName.join(fill.claims()),
                        hostsOfVolumes(plan),
                        fill)));
  }

  /** Only a master without the usual taint can get a volume. */
  private static Set<String> hostsOfVolumes(Planning plan) {
    Set<String> steps =
        plan.after(Milestone.HOSTS_PREPARED, Milestone.WORKERS_JOINED, Milestone.NETWORK_APPLIED);
    if (plan.spec().masters().stream().anyMatch(NodeSpec::isSchedulable)) {
      steps.addAll(plan.after(Milestone.MASTERS_JOINED));
    }
    return steps;
  }

  /** Only a plan that finds the nodes and the volumes in place may end the rebuild. */
  private static void finish(Planning plan) {
    plan.input()
        .find(Unfinished.class)
        .filter(unfinished ->
            unfinished.waiting().isEmpty()
                && !unfinished.stored().content().hasWork()
                && plan.spec().nodes().stream().allMatch(plan.facts()::isProvisioned)
                && plan.input().scope().includes(Scope.Work.ADDONS))
        .ifPresent(unfinished ->
            plan.addLast(
                FINISH,
                Steps.onCluster(
                    FINISH,
                    VolumeReason.VOLUME_CHANGE_ASKED,
                    "check that the pods run with their restored volumes",
                    Set.of(),
                    new FinishRebuild(unfinished.stored()))));
  }

  @Override
  public List<Problem> probe(Hosts hosts, ClusterState cluster) {
    try {
      return read(hosts, cluster.spec(), cluster.facts()).stream()
          .flatMap(stored -> {
            List<ClaimData> waiting =
                cluster.facts().api().isPresent()
                    ? waiting(hosts, cluster, stored.content())
                    : List.of();
            Problem unfinished =
                Problem.error(
                    RebuildError.REBUILD_UNFINISHED,
                    "cluster",
                    "its rebuild has not finished",
                    Message.of(
                        "Unless that run is still active, run %s to finish it.",
                        mainstay("rebuild --identity FILE")));
            return waiting.isEmpty()
                ? Stream.of(unfinished)
                : waiting.stream().map(ClaimData::decision);
          })
          .toList();
    } catch (Failure unknown) {
      return List.of(unknown.asProblem().asWarning());
    }
  }
}
