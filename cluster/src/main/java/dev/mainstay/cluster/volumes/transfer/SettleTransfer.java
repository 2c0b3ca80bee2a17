package dev.mainstay.cluster.volumes.transfer;

import dev.mainstay.cluster.volumes.ClaimName;
import dev.mainstay.cluster.volumes.Transfer;
import dev.mainstay.cluster.volumes.VolumeAction;
import dev.mainstay.cluster.volumes.VolumeContext;
import dev.mainstay.cluster.volumes.disks.Directories;
import dev.mainstay.controller.volumes.LocalVolume;
import dev.mainstay.engine.Apply.Progress;
import java.time.Duration;
import java.util.List;

/** Ends a transfer that has switched, without waiting for pods and without deleting old data. */
record SettleTransfer(Transfer transfer) implements VolumeAction {
  @Override
  public List<ClaimName> claims() {
    return transfer.claims();
  }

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
