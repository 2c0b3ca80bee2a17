package dev.mainstay.cluster.volumes.move;

import dev.mainstay.bundle.addons.AddonSupply;
import dev.mainstay.cluster.volumes.ClaimName;
import dev.mainstay.cluster.volumes.Transfer;
import dev.mainstay.cluster.volumes.VolumeAction;
import dev.mainstay.cluster.volumes.VolumeContext;
import dev.mainstay.cluster.volumes.transfer.RunTransfer;
import dev.mainstay.engine.Apply.Progress;
import java.time.Duration;
import java.util.List;

/** Moves the volumes of {@code transfer}. {@code timeout} is the limit of each wait for pods. */
record MoveVolumes(Transfer transfer, AddonSupply tools, Duration timeout) implements VolumeAction {
  @Override
  public List<ClaimName> claims() {
    return transfer.claims();
  }

  @Override
  public void run(VolumeContext context, Progress progress) throws InterruptedException {
    new RunTransfer(context, timeout)
        .run(transfer, new RsyncCopy(context, transfer, tools), progress);
  }
}
