package dev.mainstay.cluster.volumes.transfer;

import dev.mainstay.cluster.volumes.ClaimName;
import dev.mainstay.cluster.volumes.Disk;
import dev.mainstay.cluster.volumes.Transfer;
import dev.mainstay.cluster.volumes.VolumeAction;
import dev.mainstay.cluster.volumes.VolumeContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Ends a transfer that has not switched. The claims keep their old volumes. */
record CancelTransfer(Transfer transfer) implements VolumeAction {
  @Override
  public List<ClaimName> claims() {
    return transfer.claims();
  }

  @Override
  public void run(VolumeContext context, Progress progress) throws InterruptedException {
    new RunTransfer(context, Duration.ZERO).rollBack(transfer);
    if (transfer.target().isEmpty()) {
      context.forget(transfer);
      return;
    }
    Transfer copy = transfer.reversed(Transfer.Kind.UNDO, transfer::next);
    if (hasSourceIntact(context)) {
      new DeleteCopy(context.save(copy.at(Transfer.Stage.LEFTOVER))).run(context, progress);
    } else {
      context.save(copy.at(Transfer.Stage.INCOMPLETE));
      progress.warn(
          "the old directory is unavailable, so %s on %s was kept; it may be incomplete, but it may be the only copy"
              .formatted(
                  String.join(", ", transfer.newDirectories()),
                  context.shortName(transfer.target())));
    }
  }

  private boolean hasSourceIntact(VolumeContext context) throws InterruptedException {
    Optional<NodeSpec> source = context.node(transfer.source());
    try {
      return transfer.kind() != Transfer.Kind.MOVE
          || (source.isPresent()
              && Disk.query(context.remote(), source.get(), transfer.oldDirectories())
                  .identities()
                  .equals(transfer.items().stream().map(Transfer.Item::identity).toList()));
    } catch (Failure.Unreachable _) {
      return false;
    }
  }
}
