package dev.mainstay.features.volumes.move;

import dev.mainstay.bundle.addons.AddonSupply;
import dev.mainstay.cluster.nodes.drain.DrainNode;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.features.volumes.Transfer;
import dev.mainstay.features.volumes.TransferAction;
import dev.mainstay.features.volumes.VolumeAction;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.features.volumes.transfer.RunTransfer;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import java.time.Duration;

/**
 * Moves the volumes of {@code transfer}.
 *
 * @param timeout the limit of each wait for pods
 */
record MoveVolumes(Transfer transfer, AddonSupply tools, Duration timeout)
    implements TransferAction, VolumeAction.Saving {

  @Override
  public void run(VolumeContext context, Progress progress) throws InterruptedException {
    run(context, () -> {}, progress);
  }

  /**
   * In an apply, the source is leaving. Its cordon makes an operator release its pod. It comes
   * after the first copy, during which a pod that is recreated must still be able to start.
   */
  @Override
  public boolean run(StepContext step, Progress progress) throws InterruptedException {
    VolumeContext context = VolumeContext.of(step);
    NodeSpec source = context.require(transfer.source());
    DrainNode drain = DrainNode.of(step);
    drain.undrain(source);
    try {
      run(context, () -> drain.cordon(source), progress);
      return true;
    } catch (Failure failed) {
      try {
        drain.undrain(source);
      } catch (Failure alsoFailed) {
        failed.addSuppressed(alsoFailed);
      }
      throw failed;
    }
  }

  private void run(VolumeContext context, DrainNode.Work beforeStop, Progress progress)
      throws InterruptedException {
    new RunTransfer(context, timeout)
        .run(transfer, new RsyncCopy(context, transfer, tools), beforeStop, progress);
  }
}
