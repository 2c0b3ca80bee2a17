package dev.mainstay.features.volumes.transfer;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.cluster.nodes.drain.DrainNode;
import dev.mainstay.controller.api.Node;
import dev.mainstay.controller.volumes.LocalVolume;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.features.volumes.Transfer;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.features.volumes.VolumeError;
import dev.mainstay.features.volumes.disks.Directories;
import dev.mainstay.features.volumes.disks.NodeDisks;
import dev.mainstay.features.volumes.disks.VolumeDirectory;
import dev.mainstay.features.volumes.placement.Scheduling;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Runs a transfer, or resumes it after a crash at any point.
 *
 * <pre>
 * 1. Record the transfer, and fill the new directories while the pods run.
 * 2. Check again that the pods can be evicted, and can run on the target.
 * 3. Take the volumes away from the claims, stop the pods, and copy the rest.
 * 4. Mark the new directories as current, create the new volumes, and set the old directories aside.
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
    retireOld(transfer, progress);
    rebind.createClaims(transfer);
    finish(context.save(transfer.at(Transfer.Stage.BOUND)), progress);
  }

  private Transfer prepare(Transfer begun, Fill fill, DrainNode.Work beforeStop, Progress progress)
      throws InterruptedException {
    boolean hasSource = !begun.kind().followsLoss();
    Transfer copying = hasSource ? rollBack(begun) : context.save(begun);
    requireClaims(copying);
    new Rebind(context).requireAdmission(copying);
    markIncomplete(copying);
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
    if (copying.usesCopies()) {
      new Directories(context, copying.target()).describe(copying.newVolumes());
    }
    return new Rebind(context)
        .withLivePolicies(copying)
        .awaitingPod(wasReady || copying.awaitsPod());
  }

  /** A record from a backup of etcd can name a directory that has long been in use. */
  private void markIncomplete(Transfer transfer) throws InterruptedException {
    if (transfer.usesCopies()) {
      return;
    }
    Directories target = new Directories(context, transfer.target());
    NodeDisks disks = target.scan(transfer.newDirectories());
    List<LocalVolume> unused =
        transfer.newVolumes().stream()
            .filter(volume ->
                disks.anywhere(volume.path()).flatMap(VolumeDirectory::activated).isEmpty())
            .toList();
    if (transfer.kind() == Transfer.Kind.MOVE && unused.size() < transfer.items().size()) {
      throw new Failure.Refused(
          VolumeError.VOLUME_DATA_OUTDATED,
          ClaimName.join(transfer.claims()),
          "the directory on "
              + context.shortName(transfer.target())
              + " has been in use, so the move would overwrite newer data",
          Message.of(
              "Run %s to end the move. It keeps that directory as a copy.",
              mainstay("volumes undo " + transfer.claims().getFirst())));
    }
    target.markIncomplete(unused, transfer.kind());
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
      new Directories(context, switching.target()).activate(switching.newDirectories());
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
      deactivate(transfer);
    }
    return context.save(transfer.at(Transfer.Stage.COPYING));
  }

  /** Takes back the mark of the new directories, but only if the old ones have the data. */
  private void deactivate(Transfer transfer) throws InterruptedException {
    for (Transfer.Item item : transfer.items()) {
      // The provisioner deletes the new volume with its claim, so a pod may have used it after all.
      if (new Rebind(context).claim(item.old()).isEmpty()) {
        return;
      }
    }
    try {
      if (transfer.oldDirectories().isEmpty()
          || context.node(transfer.target()).isEmpty()
          || !new Directories(context, transfer.source()).has(transfer.oldDirectories())) {
        return;
      }
      Directories target = new Directories(context, transfer.target());
      if (transfer.usesCopies()) {
        target.retire(transfer.newDirectories(), transfer);
      } else {
        target.markIncomplete(transfer.newVolumes(), transfer.kind());
      }
    } catch (Failure.Unreachable unreachable) {
      // A move needs both nodes anyway, and would later take the mark for a sign of newer data.
      if (transfer.kind() == Transfer.Kind.MOVE) {
        throw unreachable;
      }
    }
  }

  /**
   * No volume from a backup of etcd may find the outdated data. An apply repeats this if it fails.
   */
  void retireOld(Transfer transfer, Progress progress) throws InterruptedException {
    if (transfer.usesCopies()) {
      context.forgetCopies(transfer.target(), transfer.newDirectories());
    }
    if (transfer.kind().followsLoss() || context.node(transfer.source()).isEmpty()) {
      return;
    }
    try {
      new Directories(context, transfer.source()).retire(transfer.replacedDirectories(), transfer);
    } catch (Failure.Unreachable | Failure.Failed unavailable) {
      progress.warn("the old directory is still in its place: " + unavailable.what());
    }
  }

  /** Ends a transfer that has switched. Its record stays for the old directories that may exist. */
  void keepOld(Transfer transfer) throws InterruptedException {
    List<String> kept = new ArrayList<>(transfer.replacedDirectories());
    if (context.node(transfer.source()).isPresent()) {
      try {
        NodeDisks disks = new Directories(context, transfer.source()).scan(kept);
        kept.removeIf(path -> disks.anywhere(path).isEmpty());
      } catch (Failure.Unreachable | Failure.Failed _) {
        // They may exist.
      }
    } else if (transfer.kind() != Transfer.Kind.RECOVERY) {
      kept.clear();
    }
    Transfer rest = transfer.at(Transfer.Stage.KEPT).only(item -> kept.contains(item.old().path()));
    if (rest.items().isEmpty()) {
      context.forget(transfer);
    } else {
      context.save(rest);
    }
  }

  /** An apply cordons the source before it stops the pods. */
  private void uncordon(String name) throws InterruptedException {
    Optional<Node> node = context.findNode(name);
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
    if (transfer.awaitsPod() && !new ClaimPods(context, transfer).awaitReady(timeout)) {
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
      new DeleteCopy(transfer).run(context, progress);
    } else {
      keepOld(transfer);
    }
  }
}
