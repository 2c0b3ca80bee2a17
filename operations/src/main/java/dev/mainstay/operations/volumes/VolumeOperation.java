package dev.mainstay.operations.volumes;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.gate.Consent;
import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.cluster.gate.LossGate;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.features.volumes.VolumePlan;
import dev.mainstay.features.volumes.copies.Inventory;
import dev.mainstay.features.volumes.move.PlanMoves;
import dev.mainstay.features.volumes.repair.PlanRepairs;
import dev.mainstay.features.volumes.restore.PlanRestores;
import dev.mainstay.features.volumes.restore.RestoreRequest;
import dev.mainstay.features.volumes.transfer.ChooseCopy;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.PreparedPlan;
import dev.mainstay.operations.run.Proposal;
import dev.mainstay.operations.run.SinglePlanOperation;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.Shell;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Moves or restores volumes of the add-on local-storage, or chooses between their copies. */
public final class VolumeOperation extends SinglePlanOperation {
  /** How long pods get to stop or to become ready, unless the caller knows better. */
  public static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(5);

  private final Planner planner;
  private final Optional<String> danger;
  private final Proposal.Wording wording;
  private final Set<String> accepted;

  private interface Planner {
    VolumePlan plan(VolumeContext context) throws InterruptedException;
  }

  private VolumeOperation(
      ManagedCluster cluster,
      String command,
      Planner planner,
      Optional<String> danger,
      Proposal.Wording wording,
      Set<String> accepted) {
    super(cluster, "volumes " + command);
    this.planner = planner;
    this.danger = danger;
    this.wording = wording;
    this.accepted = Set.copyOf(accepted);
  }

  /** Moves {@code claim}, and the other volumes of its pods, to {@code node}. */
  public static VolumeOperation move(
      ManagedCluster cluster, ClaimName claim, String node, Duration timeout) {
    return new VolumeOperation(
        cluster,
        "move",
        context -> {
          NodeSpec target = context.require(node);
          return new PlanMoves(context, context.volumes(), cluster.bundles().addons(), timeout)
              .toNode(claim, target);
        },
        Optional.empty(),
        new Proposal.Wording(
            Message.of("%s is already on %s.", claim, node),
            Message.of("%s is on %s.", claim, node),
            mainstay("volumes move " + claim + " --to " + node)),
        Set.of());
  }

  /**
   * {@code accepted} are the existing claims whose data the backup of another claim may replace.
   */
  public static VolumeOperation restore(
      ManagedCluster cluster, RestoreRequest request, Duration timeout, Set<String> accepted) {
    return new VolumeOperation(
        cluster,
        "restore",
        context -> new PlanRestores(context, request, timeout).plan(),
        Optional.of(
            "The pods of these claims get the data that the plan names, without anything that was"
                + " written later."),
        new Proposal.Wording(
            Message.from("No claim is left to restore."),
            Message.from("The volumes are restored."),
            request.command()),
        accepted);
  }

  /** Binds each claim to its newest data after a restore of etcd. */
  public static VolumeOperation follow(ManagedCluster cluster) {
    return new VolumeOperation(
        cluster,
        "follow",
        context ->
            new PlanRepairs(context, Inventory.query(context), DEFAULT_TIMEOUT).afterRestore(),
        Optional.empty(),
        new Proposal.Wording(
            Message.from("No volume differs from the backup of etcd."),
            Message.from("Each volume has its newest data."),
            mainstay("apply")),
        Set.of());
  }

  /** Cancels an unfinished transfer, or returns to the data that a transfer has kept. */
  public static VolumeOperation undo(ManagedCluster cluster, ClaimName claim, Duration timeout) {
    return new VolumeOperation(
        cluster,
        "undo",
        context -> new ChooseCopy(context, timeout).undo(claim),
        Optional.of("The pods of " + claim + " get the data that the plan names."),
        new Proposal.Wording(
            Message.of("%s has its earlier data.", claim), mainstay("volumes undo " + claim)),
        Set.of());
  }

  /** Deletes the copy {@code id} of {@code claim}, or all copies of its data if that is empty. */
  public static VolumeOperation discard(ManagedCluster cluster, ClaimName claim, String id) {
    return new VolumeOperation(
        cluster,
        "discard",
        context -> new ChooseCopy(context, DEFAULT_TIMEOUT).discard(claim, id),
        Optional.of("This permanently deletes the copies of " + claim + " that the plan names."),
        new Proposal.Wording(
            Message.of("%s has no unused copy.", claim),
            id.isEmpty()
                ? Message.of("The unused copies of %s are discarded.", claim)
                : Message.of("The copy %s of %s is discarded.", id, claim),
            mainstay(
                "volumes discard " + claim + (id.isEmpty() ? "" : " --copy " + Shell.word(id)))),
        Set.of());
  }

  @Override
  protected PreparedPlan prepare(ManagedCluster cluster, Hosts hosts) throws InterruptedException {
    return prepare(cluster, hosts, Consent.Level.REVIEWED);
  }

  @Override
  protected PreparedPlan prepare(ManagedCluster cluster, Hosts hosts, Consent.Level consent)
      throws InterruptedException {
    VolumePlan plan =
        planner.plan(VolumeContext.of(cluster.spec(), new RemoteScripts(hosts), cluster.clock()));
    Failure.throwIfPresent(
        new LossGate(new Consent(consent, Set.of(), accepted, false))
            .refusal(plan.losses(), wording.resume().arguments()));
    return PreparedPlan.running(
        new Proposal(
            cluster.spec(),
            plan.plan(),
            plan.losses().stream().map(Loss::warning).toList(),
            List.of(),
            plan.notes(),
            Loss.danger(plan.losses()).or(() -> danger),
            wording),
        stop ->
            VolumePlan.runner(
                VolumeContext.of(cluster.spec(), new RemoteScripts(hosts, stop), cluster.clock())));
  }
}
