package dev.mainstay.features.volumes.transfer;

import dev.mainstay.controller.volumes.LocalVolume;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.features.volumes.Transfer;
import dev.mainstay.features.volumes.TransferAction;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.features.volumes.disks.Directories;
import dev.mainstay.features.volumes.disks.NodeDisks;
import dev.mainstay.model.Failure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Recreates volumes for the directories that have their data. It never goes back, because the old
 * volumes are wrong. Pods are stopped only if their claim gets another directory.
 */
public record FollowData(Transfer transfer, Duration timeout) implements TransferAction {

  @Override
  public void run(VolumeContext context, Progress progress) throws InterruptedException {
    List<Transfer.Item> items = new ArrayList<>();
    for (Transfer.Item item : transfer.items()) {
      // A new claim of the same name has a volume of its own.
      if (item.old().claimUid().isEmpty() || new Rebind(context).claim(item.old()).isPresent()) {
        items.add(item);
      }
    }
    if (items.isEmpty()) {
      context.forget(transfer);
    } else {
      new FollowData(transfer.with(items), timeout).rebind(context, progress);
    }
  }

  private void rebind(VolumeContext context, Progress progress) throws InterruptedException {
    Rebind rebind = new Rebind(context);
    boolean isInPlace = transfer.replacedDirectories().isEmpty();
    boolean isResumed = transfer.stage() == Transfer.Stage.SWITCHING;
    boolean isDue = isInPlace || !isResumed || !rebind.hasSwitched(transfer);
    if (isDue) {
      rebind.requireAdmission(transfer);
    }
    // A volume that is absent now has no other record. A resumed run may have set Retain itself.
    Transfer switching =
        context.save(
            (isResumed ? transfer : rebind.withLivePolicies(transfer))
                .at(Transfer.Stage.SWITCHING));
    for (Transfer other : context.transfers()) {
      if (!other.hasFinished() && !other.id().equals(transfer.id())) {
        context.forget(other, item -> claims().contains(item.claim()));
      }
    }
    if (isInPlace) {
      mark(context, progress);
      rebind.recreate(switching);
    } else {
      if (isDue) {
        rebind.hold(switching);
        progress.at("stopping the pods");
        Directories target = new Directories(context, transfer.target());
        // After a restore of etcd, a pod that the API no longer knows may still be stopping there.
        new ClaimPods(context, switching)
            .stop(timeout, () -> target.areUnused(transfer.newDirectories()));
        mark(context, progress);
      }
      rebind.bindNew(switching);
    }
    RunTransfer steps = new RunTransfer(context, timeout);
    steps.retireOld(switching, progress);
    steps.keepOld(switching);
  }

  /** A volume that stays in its place is also protected if its node is down. */
  private void mark(VolumeContext context, Progress progress) throws InterruptedException {
    if (context.node(transfer.target()).isEmpty()) {
      return;
    }
    Directories target = new Directories(context, transfer.target());
    try {
      NodeDisks disks = target.scan(transfer.newDirectories());
      List<LocalVolume> found =
          transfer.newVolumes().stream()
              .filter(volume -> disks.anywhere(volume.path()).isPresent())
              .toList();
      // A directory that merely stays is not newer than any other.
      target.activate(
          found.stream()
              .map(LocalVolume::path)
              .filter(path ->
                  disks.inPlace(path).isEmpty() || !transfer.replacedDirectories().isEmpty())
              .toList());
      target.describe(found);
    } catch (Failure.Unreachable | Failure.Failed unavailable) {
      progress.warn("the record of the directory was not updated: " + unavailable.what());
    }
  }
}
