package dev.mainstay.features.volumes.transfer;

import dev.mainstay.controller.volumes.LocalVolume;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.features.volumes.Transfer;
import dev.mainstay.features.volumes.TransferAction;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.features.volumes.disks.Directories;
import java.time.Duration;

/** Ends a transfer that has switched, without waiting for pods and without deleting old data. */
record SettleTransfer(Transfer transfer) implements TransferAction {

  @Override
  public void run(VolumeContext context, Progress progress) throws InterruptedException {
    Rebind rebind = new Rebind(context);
    RunTransfer steps = new RunTransfer(context, Duration.ZERO);
    if (transfer.stage() == Transfer.Stage.SWITCHING) {
      rebind.bindNew(transfer);
      withdrawUnclaimed(context, rebind);
    }
    steps.retireOld(transfer, progress);
    steps.keepOld(transfer);
  }

  /**
   * A restore whose claim could not be created. Its directory is treated as that of a deleted
   * claim.
   */
  private void withdrawUnclaimed(VolumeContext context, Rebind rebind) throws InterruptedException {
    for (LocalVolume volume : transfer.only(Transfer.Item::createsClaim).newVolumes()) {
      if (rebind.claim(volume).isEmpty()) {
        rebind.withdraw(volume);
        new Directories(context, volume.node()).tearDown(volume.path());
      }
    }
  }
}
