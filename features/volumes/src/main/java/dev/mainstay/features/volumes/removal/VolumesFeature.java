package dev.mainstay.features.volumes.removal;

import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.cluster.nodes.lifecycle.NodesFeature;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.Milestone;
import dev.mainstay.cluster.pipeline.Observation;
import dev.mainstay.cluster.pipeline.PlanInput;
import dev.mainstay.cluster.pipeline.PlanTask;
import dev.mainstay.cluster.pipeline.Planning;
import dev.mainstay.cluster.pipeline.Section;
import dev.mainstay.cluster.pipeline.StatusProbe;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Step;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.features.volumes.VolumeError;
import dev.mainstay.features.volumes.VolumePlan;
import dev.mainstay.features.volumes.VolumeReason;
import dev.mainstay.features.volumes.copies.DiskLosses;
import dev.mainstay.features.volumes.copies.Inventory;
import dev.mainstay.features.volumes.move.PlanMoves;
import dev.mainstay.features.volumes.repair.Repair;
import dev.mainstay.features.volumes.status.DiskHealth;
import dev.mainstay.features.volumes.status.RebuildReadiness;
import dev.mainstay.features.volumes.status.VolumeHealth;
import dev.mainstay.model.BuiltInAddon;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Problem;
import dev.mainstay.model.file.VolumeBackupKeys;
import dev.mainstay.ssh.Hosts;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Saves the volumes of the add-on local-storage from the nodes that leave, and reports their
 * problems.
 */
public final class VolumesFeature implements Feature {
  private static final String RELEASE = "volumes/release";
  private static final String REBIND = "volumes/rebind";
  private static final String REPAIR = "volumes/repair";
  private static final String RECOVER = "volumes/recover";

  @Override
  public Optional<Class<? extends Feature>> precedes() {
    return Optional.of(NodesFeature.class);
  }

  @Override
  public void observe(Observation observation) throws InterruptedException {
    PlanInput input = observation.input();
    // The volumes outlive the add-on.
    if (input.facts().api().isPresent()
        && Stream.concat(Stream.of(input.spec()), input.facts().recorded().stream())
            .anyMatch(spec -> spec.has(BuiltInAddon.LOCAL_STORAGE))) {
      observation.record(new FindVolumeSteps(observation).find());
    }
  }

  /** A step cannot show the size, which changes between the plan and its approval. */
  @Override
  public List<Problem> warnings(PlanInput input) {
    return input.find(VolumeSteps.class).stream()
        .flatMap(steps -> steps.moves().stream())
        .filter(move -> !move.note().isEmpty())
        .map(move ->
            Problem.warning(
                VolumeError.VOLUME_WILL_MOVE, move.node(), move.note(), "No action is needed."))
        .toList();
  }

  /**
   * The nodes apply a shorter {@code volumes.keepDeleted} to the claims that are already deleted.
   */
  @Override
  public List<Loss> losses(Hosts hosts, ClusterState cluster, Plan<Action> plan)
      throws InterruptedException {
    Duration time = keepDeleted(cluster.spec());
    if (!cluster.spec().has(BuiltInAddon.LOCAL_STORAGE)
        || cluster
            .facts()
            .recorded()
            .filter(stored -> keepDeleted(stored).compareTo(time) > 0)
            .isEmpty()
        || !StepReason.appliesFile(plan)) {
      return List.of();
    }
    return new DiskLosses(
            VolumeContext.of(
                cluster.spec(), cluster.facts(), new RemoteScripts(hosts), Clock.systemUTC()))
        .olderThan(time);
  }

  private static Duration keepDeleted(ClusterSpec spec) {
    return spec.get(VolumeBackupKeys.VOLUMES).keepDeleted();
  }

  @Override
  public List<PlanTask> tasks() {
    return List.of(
        taskAtStart(REBIND, steps -> repairs(steps, true), VolumeReason.VOLUME_DAMAGED)
            .phase(
                REBIND,
                "bind claims to their data",
                Milestone.VOLUMES_SAVED,
                Milestone.NEW_HOSTS_PREPARED),
        // The add-on must first keep the claims from becoming Lost.
        task(
                Section.AFTER_ADDONS,
                REPAIR,
                steps -> repairs(steps, false),
                VolumeReason.VOLUME_DAMAGED,
                plan -> plan.draft().ids())
            .phase(REPAIR, "repair volumes"),
        taskAtStart(RELEASE, VolumeSteps::releases, VolumeReason.VOLUME_ON_DEAD_NODE)
            .phase(
                RELEASE,
                "follow the annotations of volumes on dead nodes",
                Milestone.VOLUMES_SAVED),
        taskAtStart(PlanMoves.PHASE, VolumeSteps::moves, VolumeReason.VOLUME_ON_LEAVING_NODE)
            .phase(PlanMoves.PHASE, PlanMoves.TITLE, Milestone.VOLUMES_SAVED),
        task(
                Section.SPARES,
                RECOVER,
                VolumeSteps::recoveries,
                VolumeReason.VOLUME_ON_DEAD_NODE,
                plan ->
                    plan.after(
                        Milestone.VOLUMES_SAVED,
                        Milestone.NODES_REMOVED,
                        Milestone.NODES_UPDATED,
                        Milestone.HOSTS_PREPARED,
                        Milestone.MASTERS_JOINED,
                        Milestone.WORKERS_JOINED))
            .phase(RECOVER, "restore the volumes of dead nodes"));
  }

  private static List<VolumePlan.Part> repairs(VolumeSteps steps, boolean areUrgent) {
    return steps.repairs().stream()
        .filter(repair -> repair.isUrgent() == areUrgent)
        .map(Repair::part)
        .toList();
  }

  private static PlanTask taskAtStart(
      String phase, Function<VolumeSteps, List<VolumePlan.Part>> parts, VolumeReason reason) {
    return task(Section.START, phase, parts, reason, _ -> Set.of());
  }

  private static PlanTask task(
      Section section,
      String phase,
      Function<VolumeSteps, List<VolumePlan.Part>> parts,
      VolumeReason reason,
      Function<Planning, Set<String>> after) {
    Consumer<Planning> addSteps =
        plan -> {
          Optional<VolumeSteps> found = plan.input().find(VolumeSteps.class);
          if (found.isPresent()) {
            Set<String> earlier = after.apply(plan);
            List<Step<Action>> steps = VolumePlan.inTurn(phase, parts.apply(found.get()), reason);
            plan.draft()
                .addAll(phase, steps.stream().map(step -> step.alsoAfter(earlier)).toList());
          }
        };
    return new PlanTask(section, addSteps).reportedAs(VolumeError.VOLUME_TRANSFER_UNFINISHED);
  }

  @Override
  public StatusProbe statusProbe(Hosts hosts, Clock clock) {
    return (cluster, _) -> {
      if (cluster.facts().api().isEmpty()) {
        return new StatusProbe.Findings(List.of());
      }
      if (!cluster.spec().has(BuiltInAddon.LOCAL_STORAGE)) {
        return new StatusProbe.Findings(
            new RebuildReadiness(cluster.spec(), List.of()).warning().stream().toList());
      }
      VolumeContext context =
          new VolumeContext(
              cluster.spec(),
              new RemoteScripts(hosts),
              Observe.ready(cluster.spec(), cluster.facts().hosts()),
              List.of(),
              clock);
      try {
        Inventory inventory =
            Inventory.query(
                context, context.volumes(), node -> cluster.facts().host(node.name()).isPresent());
        List<Problem> problems = new ArrayList<>(new DiskHealth(context, inventory).problems());
        problems.addAll(new VolumeHealth(context).problems(inventory.volumes()));
        new RebuildReadiness(cluster.spec(), inventory.volumes().bound())
            .warning()
            .ifPresent(problems::add);
        return new StatusProbe.Findings(problems);
      } catch (Failure unknown) {
        return new StatusProbe.Findings(List.of(unknown.asProblem().asWarning()));
      }
    };
  }
}
