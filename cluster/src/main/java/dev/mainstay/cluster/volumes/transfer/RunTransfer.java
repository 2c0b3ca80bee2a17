package dev.mainstay.cluster.volumes.transfer;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.nodes.drain.DrainNode;
import dev.mainstay.cluster.volumes.ClaimName;
import dev.mainstay.cluster.volumes.Transfer;
import dev.mainstay.cluster.volumes.VolumeContext;
import dev.mainstay.cluster.volumes.VolumeError;
import dev.mainstay.cluster.volumes.placement.Scheduling;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.Message;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/**
 * Runs a transfer, or resumes it after a crash at any point.
 *
 * <pre>
 * 1. Record the transfer, and fill the new directories while the pods run.
 * 2. Check again that the pods can be evicted, and can run on the target.
 * 3. Take the volumes away from the claims, stop the pods, and copy the rest.
 * 4. Create the new volumes.
 * 5. Wait for a ready pod. Then delete the old directories of a move, or record them as kept.
 * </pre>
 *
 * <p>Before step 4, the old directories have the current data. A failure or a resumed run therefore
 * gives the old volumes back, and starts again. From step 4 on, a pod may have changed the new
 * directories, so only a person can go back.
 *
 * @param timeout the limit of each wait for pods
 */
public record RunTransfer(VolumeContext context, Duration timeout) {
  public void run(Transfer begun, Fill fill, Progress progress) throws InterruptedException {
    run(begun, fill, () -> {}, progress);
  }

  /** The same with {@code beforeStop}, which runs after the first copy. */
  public void run(Transfer begun, Fill fill, DrainNode.Work beforeStop, Progress progress)
      throws InterruptedException {
    Rebind rebind = new Rebind(context);
    Transfer transfer = begun;
    try (fill) {
      if (!rebind.hasSwitched(begun)) {
        transfer = switchOver(prepare(begun, fill, beforeStop, progress), fill, progress);
      } else if (begun.stage() == Transfer.Stage.SWITCHING) {
        rebind.bindNew(begun);
      }
    }
    finish(context.save(transfer.at(Transfer.Stage.BOUND)), progress);
  }

  private Transfer prepare(Transfer begun, Fill fill, DrainNode.Work beforeStop, Progress progress)
      throws InterruptedException {
    boolean hasSource = !begun.kind().followsLoss();
    Transfer copying = hasSource ? rollBack(begun) : context.save(begun);
    requireClaims(copying);
    new Rebind(context).requireAdmission(copying);
    fill.prepare(progress);
    beforeStop.run();
    ClaimPods pods = new ClaimPods(context, copying);
    if (hasSource) {
      pods.requireRestartable();
    }
    boolean wasReady = pods.awaitEvictable(timeout, progress);
    if (hasSource) {
      requirePlace(copying);
    }
    if (context.remote().endsWaits()) {
      throw new Failure.Failed(
          GeneralError.INTERRUPTED,
          "the run was stopped before any pod was stopped",
          "Run the same command again to resume.");
    }
    return copying.awaitingPod(wasReady || copying.awaitsPod());
  }

  private Transfer switchOver(Transfer prepared, Fill fill, Progress progress)
      throws InterruptedException {
    Rebind rebind = new Rebind(context);
    Transfer switching = context.save(prepared.at(Transfer.Stage.SWITCHING));
    try {
      progress.at("releasing the claims");
      rebind.hold(switching);
      progress.at("stopping the pods");
      new ClaimPods(context, switching).stop(timeout, fill::isSourceUnused);
      progress.at("finishing the copy");
      fill.finish();
      progress.at("binding the claims on " + context.shortName(switching.target()));
      rebind.bindNew(switching);
      return switching;
    } catch (Failure failed) {
      try {
        if (!switching.kind().followsLoss() && !rebind.hasSwitched(switching)) {
          rollBack(switching);
        }
      } catch (Failure alsoFailed) {
        failed.addSuppressed(alsoFailed);
      }
      throw failed;
    }
  }

  /** Lets the pods run with their old volumes again. The transfer must not have switched. */
  Transfer rollBack(Transfer transfer) throws InterruptedException {
    if (transfer.stage() == Transfer.Stage.SWITCHING) {
      new Rebind(context).giveBack(transfer);
      if (transfer.kind() == Transfer.Kind.MOVE) {
        uncordon(transfer.source());
      }
    }
    return context.save(transfer.at(Transfer.Stage.COPYING));
  }

  /** An apply cordons the source before it stops the pods. */
  private void uncordon(String name) throws InterruptedException {
    Optional<JsonNode> node = context.find(ApiKind.NODE.path("", name));
    if (node.filter(DrainNode::isMarked).isPresent()) {
      context.change(List.of(DrainNode.undrain(node.get())));
    }
  }

  private void requireClaims(Transfer transfer) throws InterruptedException {
    for (Transfer.Item item : transfer.items()) {
      if (!item.old().claimUid().isEmpty()
          && new Rebind(context)
              .claim(item.old())
              .filter(claim ->
                  List.of("", item.old().name()).contains(Fields.text(claim, "/spec/volumeName")))
              .isEmpty()) {
        throw new Failure.Refused(
            VolumeError.VOLUME_NOT_FOUND,
            item.claim().toString(),
            "the claim was deleted, or has another volume now",
            Message.of("Run %s to cancel the transfer.", mainstay("volumes undo " + item.claim())));
      }
    }
  }

  /** A copy can take hours. */
  private void requirePlace(Transfer transfer) throws InterruptedException {
    Scheduling.query(context.lists(), context.volumes())
        .objection(transfer.claims(), transfer.target())
        .ifPresent(why -> {
          throw new Failure.Refused(
              VolumeError.VOLUME_CANNOT_MOVE,
              ClaimName.join(transfer.claims()),
              context.shortName(transfer.target()) + " is not suitable: " + why,
              "No pod was stopped. Fix the cause, then run the same command again.");
        });
  }

  private void finish(Transfer transfer, Progress progress) throws InterruptedException {
    boolean isMove = transfer.kind() == Transfer.Kind.MOVE;
    progress.at("waiting for a ready pod");
    boolean isProven = transfer.awaitsPod() && new ClaimPods(context, transfer).awaitReady(timeout);
    if (transfer.awaitsPod() && !isProven) {
      String claim = transfer.claims().getFirst().toString();
      if (isMove) {
        throw new Failure.Failed(
            VolumeError.VOLUME_TRANSFER_FAILED,
            claim,
            "the claim is bound on %s, but no pod has become ready there, so the old copy was kept"
                .formatted(context.shortName(transfer.target())),
            Message.of(
                "Repair the pod, then run the same command again. To finish without a ready pod,"
                    + " run %s. To go back to the old copy and lose later writes, run %s.",
                mainstay("volumes discard " + claim), mainstay("volumes undo " + claim)));
      }
      progress.warn("no pod of " + claim + " has become ready yet");
    }
    if (isMove) {
      new DeleteCopy(isProven ? transfer.at(Transfer.Stage.LEFTOVER) : transfer)
          .run(context, progress);
    } else if (transfer.kind().followsLoss()
        || transfer.oldDirectories().isEmpty()
        || context.node(transfer.source()).isEmpty()) {
      context.forget(transfer);
    } else {
      context.save(transfer.at(Transfer.Stage.KEPT));
    }
  }
}
