package dev.mainstay.features.volumes.transfer;

import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.Disruption;
import dev.mainstay.features.volumes.Transfer;
import dev.mainstay.features.volumes.TransferAction;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.features.volumes.VolumeError;
import dev.mainstay.features.volumes.VolumePlan;
import dev.mainstay.features.volumes.copies.Copy;
import dev.mainstay.features.volumes.disks.Directories;
import dev.mainstay.features.volumes.disks.NodeDisks;
import dev.mainstay.model.Failure;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Binds claims to directories that already have their data. */
public record BindCopies(Transfer transfer, Duration timeout) implements TransferAction {

  @Override
  public void run(VolumeContext context, Progress progress) throws InterruptedException {
    new RunTransfer(context, timeout).run(transfer, _ -> requireCopies(context), progress);
  }

  /** Throws a {@link Failure} if the step could not finish. */
  public BindCopies checked(VolumeContext context) throws InterruptedException {
    requireCopies(context);
    new ClaimPods(context, transfer).requireRestartable();
    return this;
  }

  private void requireCopies(VolumeContext context) throws InterruptedException {
    NodeDisks disks = new Directories(context, transfer.target()).scan(transfer.newDirectories());
    if (transfer.newDirectories().stream().anyMatch(path -> disks.anywhere(path).isEmpty())) {
      throw new Failure.Refused(
          VolumeError.VOLUME_NOT_FOUND,
          ClaimName.join(claims()),
          "the earlier copy is missing on " + context.shortName(transfer.target()),
          "No pod was stopped. Check that the disk of the volume is mounted.");
    }
  }

  /** The step that gives the claims these {@code copies}, which it names. */
  public VolumePlan.Part part(VolumeContext context, List<Copy> copies)
      throws InterruptedException {
    Map<Copy, Long> sizes = Copy.measure(context, copies);
    boolean replaces = !transfer.oldDirectories().isEmpty();
    return new VolumePlan.Part(
        context.shortName(transfer.target()),
        "%s %s%s"
            .formatted(
                replaces
                    ? "stop the pods of " + ClaimName.join(claims()) + ", and return to"
                    : "bring back",
                copies.isEmpty()
                    ? "the earlier copy on " + context.shortName(transfer.target())
                    : Copy.describe(context, copies),
                replaces
                    ? "; the current data is kept on " + context.shortName(transfer.source())
                    : ""),
        ChooseCopy.sizes(copies, sizes),
        replaces ? Disruption.NODE : Disruption.NONE,
        this);
  }
}
