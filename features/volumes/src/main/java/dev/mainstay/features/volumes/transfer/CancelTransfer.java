package dev.mainstay.features.volumes.transfer;

import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.Disruption;
import dev.mainstay.features.volumes.Disk;
import dev.mainstay.features.volumes.Transfer;
import dev.mainstay.features.volumes.TransferAction;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.features.volumes.VolumePlan;
import dev.mainstay.features.volumes.disks.Directories;
import dev.mainstay.features.volumes.disks.NodeDisks;
import dev.mainstay.features.volumes.disks.VolumeDirectory;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import java.time.Duration;
import java.util.Optional;

/** Ends a transfer that has not switched. The claims keep their old volumes. */
public record CancelTransfer(Transfer transfer) implements TransferAction {

  /** The step for this action. */
  public VolumePlan.Part part(VolumeContext context) {
    return new VolumePlan.Part(
        context.shortName(transfer.source().isEmpty() ? transfer.target() : transfer.source()),
        "cancel %s, which keeps its current data%s"
            .formatted(
                transfer.describe(),
                transfer.usesCopies() ? "" : ", and delete the incomplete copy"),
        Disruption.NONE,
        this);
  }

  @Override
  public void run(VolumeContext context, Progress progress) throws InterruptedException {
    try {
      new RunTransfer(context, Duration.ZERO).rollBack(transfer);
    } catch (Failure.Unreachable _) {
      // A node may be permanently lost. This fails again if it was a master that did not respond.
      new Rebind(context).giveBack(transfer);
    }
    if (transfer.target().isEmpty() || transfer.usesCopies()) {
      context.forget(transfer);
      return;
    }
    Transfer copy = transfer.reversed();
    if (isDispensable(context)) {
      new DeleteCopy(context.save(copy.at(Transfer.Stage.LEFTOVER))).run(context, progress);
    } else {
      context.save(copy.at(Transfer.Stage.INCOMPLETE));
      progress.warn(
          "%s on %s was kept; it may be incomplete, but it may also have the only copy of some data"
              .formatted(
                  String.join(", ", transfer.newDirectories()),
                  context.shortName(transfer.target())));
    }
  }

  private boolean isDispensable(VolumeContext context) throws InterruptedException {
    return !wasInUse(context)
        && (transfer.kind() != Transfer.Kind.MOVE || hasSourceIntact(context));
  }

  /**
   * The record may be from a backup of etcd. A target that does not respond keeps its copy anyway.
   */
  private boolean wasInUse(VolumeContext context) throws InterruptedException {
    if (context.node(transfer.target()).isEmpty()) {
      return false;
    }
    try {
      NodeDisks disks = new Directories(context, transfer.target()).scan(transfer.newDirectories());
      return transfer.newDirectories().stream()
          .anyMatch(path -> disks.anywhere(path).flatMap(VolumeDirectory::activated).isPresent());
    } catch (Failure.Unreachable _) {
      return false;
    }
  }

  private boolean hasSourceIntact(VolumeContext context) throws InterruptedException {
    Optional<NodeSpec> source = context.node(transfer.source());
    try {
      return source.isPresent()
          && Disk.query(context.remote(), source.get(), transfer.oldDirectories())
              .identities()
              .equals(transfer.items().stream().map(Transfer.Item::identity).toList());
    } catch (Failure.Unreachable _) {
      return false;
    }
  }
}
