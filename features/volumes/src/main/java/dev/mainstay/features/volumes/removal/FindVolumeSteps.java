package dev.mainstay.features.volumes.removal;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.gate.AllowedRemoval;
import dev.mainstay.cluster.gate.VolumeHandling;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.cluster.nodes.lifecycle.NodeRequests;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.NodeRemoval;
import dev.mainstay.cluster.pipeline.Observation;
import dev.mainstay.cluster.pipeline.PlanInput;
import dev.mainstay.cluster.pipeline.Scope;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.controller.volumes.Backup;
import dev.mainstay.engine.Disruption;
import dev.mainstay.features.volumes.ClusterVolumes;
import dev.mainstay.features.volumes.LossPolicy;
import dev.mainstay.features.volumes.Transfer;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.features.volumes.VolumeError;
import dev.mainstay.features.volumes.VolumePlan;
import dev.mainstay.features.volumes.copies.Inventory;
import dev.mainstay.features.volumes.loss.DiscardVolumes;
import dev.mainstay.features.volumes.loss.LostVolumes;
import dev.mainstay.features.volumes.loss.RecoverVolumes;
import dev.mainstay.features.volumes.loss.ReleaseLostVolumes;
import dev.mainstay.features.volumes.move.PlanMoves;
import dev.mainstay.features.volumes.repair.PlanRepairs;
import dev.mainstay.model.BuiltInAddon;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesName;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Problem;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Mutable: finds the steps for the volumes of the nodes that a plan removes. It changes nothing.
 *
 * <pre>
 * 1. Refuse to remove a node that an unfinished transfer needs, unless this plan finishes that.
 * 2. Move the volumes of each running node.
 * 3. Follow the annotations of the volumes of each dead node.
 * 4. Resume what an earlier run has begun for a dead node.
 * 5. Repair the other volumes, unless the run omits repairs.
 * </pre>
 */
final class FindVolumeSteps {
  private final Observation observation;
  private final ClusterSpec spec;
  private final ClusterFacts facts;
  private final VolumeContext context;
  private final VolumeHandling handling;
  private final Duration timeout;
  private final VolumeSteps steps =
      new VolumeSteps(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());

  FindVolumeSteps(Observation observation) {
    PlanInput input = observation.input();
    this.observation = observation;
    this.spec = input.spec();
    this.facts = input.facts();
    this.context =
        VolumeContext.of(spec, facts, new RemoteScripts(observation.hosts()), Clock.systemUTC());
    this.handling = input.get(NodeRequests.class).volumes();
    this.timeout = input.get(NodeRequests.class).drainTimeout();
  }

  VolumeSteps find() throws InterruptedException {
    List<NodeName> dead = observation.input().scope().deadNodes();
    if (facts.removals().isEmpty() && dead.isEmpty()) {
      try {
        ClusterVolumes volumes = context.volumes();
        resume(volumes.transfers());
        repair(volumes);
      } catch (Failure.Failed unknown) {
        observation.warn(Queries.unchecked("cluster", "the volumes"));
      }
      return steps;
    }
    ClusterVolumes volumes = context.volumes();
    resume(volumes.transfers());
    for (NodeRemoval removal : facts.removals()) {
      refuseUnfinished(removal, volumes);
    }
    move(volumes);
    for (NodeRemoval removal : facts.removals()) {
      if (loses(removal)
          && removal.host().isEmpty()
          && handling != VolumeHandling.ABANDON
          && !dead.contains(removal.node().name())) {
        followPolicies(removal, volumes);
      }
    }
    for (NodeName name : dead) {
      // Its first step confirms the power-off, and stops if a policy cannot be followed.
      LostVolumes lost = new LostVolumes(context, name + spec.nodeNames().suffix(spec.domain()));
      if (facts.api().flatMap(api -> api.node(new KubernetesName(lost.node()))).isPresent()) {
        lost.assess(volumes).stream()
            .filter(group -> volumes.unfinished(group.claims().getFirst()).isEmpty())
            .forEach(group -> release(lost, group, false));
      }
    }
    repair(volumes);
    return steps;
  }

  private void repair(ClusterVolumes volumes) throws InterruptedException {
    if (!spec.has(BuiltInAddon.LOCAL_STORAGE)
        || !observation.input().scope().includes(Scope.Work.REPAIRS)) {
      return;
    }
    Inventory inventory =
        Inventory.query(
            context,
            volumes,
            node ->
                facts.host(node.name()).isPresent()
                    || facts.removals().stream()
                        .anyMatch(removal -> removal.serves() && removal.node().equals(node)));
    Set<ClaimName> leftOut =
        Stream.of(steps.moves(), steps.releases(), steps.recoveries())
            .flatMap(List::stream)
            .flatMap(part -> part.action().claims().stream())
            .collect(Collectors.toSet());
    steps
        .repairs()
        .addAll(
            new PlanRepairs(context, inventory, timeout)
                .forApply(
                    node ->
                        facts.removals().stream().anyMatch(removal -> nameOf(removal).equals(node)),
                    leftOut));
  }

  /** A node that is rebuilt or changes its role keeps its machine. */
  private static boolean loses(NodeRemoval removal) {
    return removal.cause() == NodeRemoval.Cause.REMOVED
        || removal.cause() == NodeRemoval.Cause.REPLACED;
  }

  private boolean moves(NodeRemoval removal) {
    return loses(removal)
        && removal.serves()
        && removal.hasNode()
        && handling != VolumeHandling.ABANDON;
  }

  private String nameOf(NodeRemoval removal) {
    return spec.kubernetesName(removal.node()).value();
  }

  private Optional<AllowedRemoval> departure(NodeRemoval removal) {
    return observation.input().get(NodeRequests.class).allowed().stream()
        .filter(one -> one.node().equals(removal.node().name()))
        .findFirst();
  }

  private void refuseUnfinished(NodeRemoval removal, ClusterVolumes volumes) {
    for (Transfer transfer : volumes.transfers()) {
      boolean isResumed =
          transfer.kind().isAutomatic()
              || (transfer.kind() == Transfer.Kind.MOVE
                  && transfer.source().equals(nameOf(removal))
                  && moves(removal));
      if (transfer.needs(nameOf(removal)) && !isResumed) {
        throw transfer.refusal(spec);
      }
    }
    if (!moves(removal)
        && !volumes.on(nameOf(removal)).isEmpty()
        && departure(removal).filter(one -> !one.removal().moves().isEmpty()).isPresent()) {
      throw new Failure.Refused(
          VolumeError.VOLUME_CANNOT_MOVE,
          removal.node().name().value(),
          "the node does not respond, so its volumes cannot move",
          "Nothing was changed. Bring the node back, then run the same command again.");
    }
  }

  private void move(ClusterVolumes volumes) throws InterruptedException {
    List<NodeRemoval> sources =
        facts.removals().stream()
            .filter(removal ->
                moves(removal)
                    && (!volumes.on(nameOf(removal)).isEmpty()
                        || volumes.transfers().stream()
                            .anyMatch(one -> one.source().equals(nameOf(removal)))))
            .toList();
    if (sources.isEmpty()) {
      return;
    }
    PlanMoves planner = new PlanMoves(context, volumes, observation.tools(), timeout);
    Set<String> leaving = facts.removals().stream().map(this::nameOf).collect(Collectors.toSet());
    for (NodeRemoval removal : sources) {
      String successor =
          departure(removal)
              .flatMap(AllowedRemoval::successor)
              .flatMap(spec::node)
              .map(node -> spec.kubernetesName(node).value())
              .orElse("");
      try {
        steps.moves().addAll(planner.awayFrom(nameOf(removal), successor, leaving));
      } catch (Failure.Refused refused) {
        throw new Failure.Refused(
            refused.code(),
            refused.host(),
            refused.what(),
            Message.of(
                "%s To remove %s and lose its volumes instead, add `--abandon-volumes`.",
                refused.remedy(), removal.node().name()));
      }
    }
  }

  private void followPolicies(NodeRemoval removal, ClusterVolumes volumes)
      throws InterruptedException {
    LostVolumes lost = new LostVolumes(context, nameOf(removal));
    Optional<AllowedRemoval> departure = departure(removal);
    boolean isOff = departure.filter(one -> one.machine() != AllowedRemoval.Power.ON).isPresent();
    for (LostVolumes.Group group : lost.assess(volumes)) {
      if (volumes.unfinished(group.claims().getFirst()).isPresent()) {
        continue;
      }
      Optional<String> why =
          isOff || lost.isFenced()
              ? group.objection()
              : Optional.of(
                  "nothing confirms that the machine is off; power it off, and run `kubectl taint node %s node.kubernetes.io/out-of-service=nodeshutdown:NoExecute`"
                      .formatted(lost.node()));
      if (why.isEmpty()) {
        release(lost, group, isOff);
      } else if (departure
          .filter(one -> one.machine() == AllowedRemoval.Power.DELETED)
          .isPresent()) {
        // The data no longer exists, so waiting saves nothing.
        observation.warn(
            Problem.warning(
                VolumeError.VOLUME_POLICY_BLOCKED,
                ClaimName.join(group.claims()),
                "its policy is not followed, because " + why.get(),
                Message.of(
                    "Restore a backup with %s, or delete the claim and its pod.",
                    mainstay("volumes restore"))));
      } else {
        throw lost.refusal(group.claims(), why.get());
      }
    }
  }

  private void release(LostVolumes lost, LostVolumes.Group group, boolean isOff) {
    String claims = ClaimName.join(group.claims());
    boolean discards = group.policy().kind() == LossPolicy.Kind.DISCARD;
    String node = context.shortName(lost.node());
    steps
        .releases()
        .add(
            new VolumePlan.Part(
                node,
                discards
                    ? "check that the other replicas are ready, then delete "
                        + claims
                        + " and its pods"
                    : "unbind " + claims + " from the dead node",
                Disruption.NODE,
                new ReleaseLostVolumes(lost.node(), group.claims(), isOff)));
    if (!discards) {
      recover(
          node,
          group.claims(),
          group.volumes().stream().flatMap(volume -> volume.lastBackup().stream()));
    }
  }

  private void recover(String node, List<ClaimName> claims, Stream<Backup> backups) {
    steps
        .recoveries()
        .add(
            new VolumePlan.Part(
                node,
                "restore %s on another node, from the backup of %s"
                    .formatted(
                        ClaimName.join(claims),
                        backups
                            .map(backup -> backup.started().toString())
                            .collect(Collectors.joining(" and "))),
                Disruption.NONE,
                new RecoverVolumes(claims, timeout, keepsServer(node))));
  }

  private boolean keepsServer(String node) {
    return facts.removals().stream()
        .noneMatch(removal ->
            removal.node().name().value().equals(node) && departure(removal).isPresent());
  }

  private void resume(List<Transfer> transfers) {
    for (Transfer transfer : transfers.stream().filter(one -> !one.hasFinished()).toList()) {
      String node = context.shortName(transfer.source());
      switch (transfer.kind()) {
        case DISCARD ->
            steps
                .releases()
                .add(
                    new VolumePlan.Part(
                        node,
                        "finish deleting " + ClaimName.join(transfer.claims()) + " and its pods",
                        Disruption.NODE,
                        new DiscardVolumes(transfer)));
        case RECOVERY ->
            recover(
                node,
                transfer.claims(),
                transfer.items().stream()
                    .flatMap(item -> item.origin().stream())
                    .map(Transfer.Origin::backup));
        case FOLLOW -> {}
        case MOVE, RESTORE, UNDO -> {
          if (facts.removals().stream().noneMatch(removal -> transfer.needs(nameOf(removal)))) {
            observation.warn(transfer.unfinished(spec, _ -> false));
          }
        }
      }
    }
  }
}
