package dev.mainstay.cluster.volumes.removal;

import dev.mainstay.cluster.nodes.gate.Loss;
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
import dev.mainstay.cluster.volumes.VolumeContext;
import dev.mainstay.cluster.volumes.VolumeError;
import dev.mainstay.cluster.volumes.VolumePlan;
import dev.mainstay.cluster.volumes.VolumeReason;
import dev.mainstay.cluster.volumes.copies.DiskLosses;
import dev.mainstay.cluster.volumes.copies.Inventory;
import dev.mainstay.cluster.volumes.move.PlanMoves;
import dev.mainstay.cluster.volumes.repair.Repair;
import dev.mainstay.cluster.volumes.status.DiskHealth;
import dev.mainstay.cluster.volumes.status.VolumeHealth;
import dev.mainstay.engine.Plan;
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
import java.util.Set;
import java.util.function.BiConsumer;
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
        task(
                Section.START,
                (plan, steps) ->
                    addInTurn(
                        plan, REBIND, repairs(steps, true), VolumeReason.VOLUME_DAMAGED, Set.of()))
            .phase(
                REBIND,
                "bind claims to their data",
                Milestone.VOLUMES_SAVED,
                Milestone.NEW_HOSTS_PREPARED),
        // The add-on must first keep the claims from becoming Lost.
        task(
                Section.AFTER_ADDONS,
                (plan, steps) ->
                    addInTurn(
                        plan,
                        REPAIR,
                        repairs(steps, false),
                        VolumeReason.VOLUME_DAMAGED,
                        plan.draft().ids()))
            .phase(REPAIR, "repair volumes"),
        task(
                Section.START,
                (plan, steps) ->
                    addInTurn(
                        plan,
                        RELEASE,
                        steps.releases(),
                        VolumeReason.VOLUME_ON_DEAD_NODE,
                        Set.of()))
            .phase(
                RELEASE,
                "follow the annotations of volumes on dead nodes",
                Milestone.VOLUMES_SAVED),
        task(
                Section.START,
                (plan, steps) ->
                    addInTurn(
                        plan,
                        PlanMoves.PHASE,
                        steps.moves(),
                        VolumeReason.VOLUME_ON_LEAVING_NODE,
                        Set.of()))
            .phase(PlanMoves.PHASE, PlanMoves.TITLE, Milestone.VOLUMES_SAVED),
        task(
                Section.SPARES,
                (plan, steps) ->
                    addInTurn(
                        plan,
                        RECOVER,
                        steps.recoveries(),
                        VolumeReason.VOLUME_ON_DEAD_NODE,
                        plan.after(
                            Milestone.VOLUMES_SAVED,
                            Milestone.NODES_REMOVED,
                            Milestone.NODES_UPDATED,
                            Milestone.HOSTS_PREPARED,
                            Milestone.MASTERS_JOINED,
                            Milestone.WORKERS_JOINED)))
            .phase(RECOVER, "restore the volumes of dead nodes"));
  }

  private static List<VolumePlan.Part> repairs(VolumeSteps steps, boolean areUrgent) {
    return steps.repairs().stream()
        .filter(repair -> repair.isUrgent() == areUrgent)
        .map(Repair::part)
        .toList();
  }

  private static PlanTask task(Section section, BiConsumer<Planning, VolumeSteps> addSteps) {
    return new PlanTask(
            section,
            plan ->
                plan.input()
                    .find(VolumeSteps.class)
                    .ifPresent(steps -> addSteps.accept(plan, steps)))
        .reportedAs(VolumeError.VOLUME_TRANSFER_UNFINISHED);
  }

  private static void addInTurn(
      Planning plan,
      String phase,
      List<VolumePlan.Part> parts,
      VolumeReason reason,
      Set<String> after) {
    plan.draft()
        .addAll(
            phase,
            VolumePlan.inTurn(phase, parts, reason).stream()
                .map(step -> step.alsoAfter(after))
                .toList());
  }

  @Override
  public StatusProbe statusProbe(Hosts hosts, Clock clock) {
    return (cluster, _) -> {
      if (!cluster.spec().has(BuiltInAddon.LOCAL_STORAGE) || cluster.facts().api().isEmpty()) {
        return new StatusProbe.Findings(List.of());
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
        return new StatusProbe.Findings(problems);
      } catch (Failure unknown) {
        return new StatusProbe.Findings(List.of(unknown.asProblem().asWarning()));
      }
    };
  }
}
