package dev.mainstay.operations.volumes;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.volumes.ClaimName;
import dev.mainstay.cluster.volumes.VolumeContext;
import dev.mainstay.cluster.volumes.VolumePlan;
import dev.mainstay.cluster.volumes.move.PlanMoves;
import dev.mainstay.cluster.volumes.restore.PlanRestores;
import dev.mainstay.cluster.volumes.restore.RestoreRequest;
import dev.mainstay.cluster.volumes.transfer.ChooseCopy;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.PreparedPlan;
import dev.mainstay.operations.run.Proposal;
import dev.mainstay.operations.run.SinglePlanOperation;
import dev.mainstay.ssh.Hosts;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Moves or restores volumes of the add-on local-storage, or chooses between their copies. */
public final class VolumeOperation extends SinglePlanOperation {
  /** How long pods get to stop or to become ready, unless the caller knows better. */
  public static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(5);

  private final Planner planner;
  private final Optional<String> danger;
  private final Proposal.Wording wording;

  private interface Planner {
    VolumePlan plan(VolumeContext context) throws InterruptedException;
  }

  private VolumeOperation(
      ManagedCluster cluster,
      String command,
      Planner planner,
      Optional<String> danger,
      Proposal.Wording wording) {
    super(cluster, "volumes " + command);
    this.planner = planner;
    this.danger = danger;
    this.wording = wording;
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
            mainstay("volumes move " + claim + " --to " + node)));
  }

  public static VolumeOperation restore(
      ManagedCluster cluster, RestoreRequest request, Duration timeout) {
    return new VolumeOperation(
        cluster,
        "restore",
        context -> new PlanRestores(context, request, timeout).plan(),
        Optional.of(
            "The pods of these claims get the data of the backup, without anything that was written"
                + " later."),
        new Proposal.Wording(
            Message.from("No claim is left to restore."),
            Message.from("The volumes are restored."),
            request.command()));
  }

  /** Cancels an unfinished transfer, or returns to the data that a transfer has kept. */
  public static VolumeOperation undo(ManagedCluster cluster, ClaimName claim, Duration timeout) {
    return new VolumeOperation(
        cluster,
        "undo",
        context -> new ChooseCopy(context, timeout).undo(claim),
        Optional.of("The pods of " + claim + " get the data from before its last move or restore."),
        new Proposal.Wording(
            Message.of("%s has its earlier data.", claim), mainstay("volumes undo " + claim)));
  }

  /** Deletes the copies of {@code claim} that are not in use. */
  public static VolumeOperation discard(ManagedCluster cluster, ClaimName claim) {
    return new VolumeOperation(
        cluster,
        "discard",
        context -> new ChooseCopy(context, DEFAULT_TIMEOUT).discard(claim),
        Optional.of("This permanently deletes the copies of " + claim + " that are not in use."),
        new Proposal.Wording(
            Message.of("%s has no unused copy.", claim),
            Message.of("The unused copies of %s are discarded.", claim),
            mainstay("volumes discard " + claim)));
  }

  @Override
  protected PreparedPlan prepare(ManagedCluster cluster, Hosts hosts) throws InterruptedException {
    VolumePlan plan =
        planner.plan(VolumeContext.of(cluster.spec(), new RemoteScripts(hosts), cluster.clock()));
    return PreparedPlan.of(
        new Proposal(
            cluster.spec(), plan.plan(), List.of(), List.of(), plan.notes(), danger, wording),
        (listeners, stop) ->
            plan.run(
                VolumeContext.of(cluster.spec(), new RemoteScripts(hosts, stop), cluster.clock()),
                listeners,
                stop));
  }
}
