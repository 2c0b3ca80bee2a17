package dev.mainstay.cluster.volumes.transfer;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.volumes.ClaimName;
import dev.mainstay.cluster.volumes.Disk;
import dev.mainstay.cluster.volumes.Transfer;
import dev.mainstay.cluster.volumes.VolumeAction;
import dev.mainstay.cluster.volumes.VolumeContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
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
    Transfer leftover =
        context.save(
            transfer.reversed(Transfer.Kind.UNDO, transfer::next).at(Transfer.Stage.LEFTOVER));
    try {
      if (hasSourceIntact(context)) {
        new DeleteCopy(leftover).run(context, progress);
        return;
      }
    } catch (Failure.Unreachable _) {
      // A dead node is the usual reason for a cancellation.
    }
    progress.warn(
        Message.of(
                "the unfinished copy on %s was not deleted; delete it with %s",
                context.shortName(transfer.target()),
                mainstay("volumes discard " + claims().getFirst()))
            .toString());
  }

  /** Otherwise, the unfinished copy may be the best one that is left. */
  private boolean hasSourceIntact(VolumeContext context) throws InterruptedException {
    Optional<NodeSpec> source = context.node(transfer.source());
    return transfer.kind() != Transfer.Kind.MOVE
        || (source.isPresent()
            && Disk.query(context.remote(), source.get(), transfer.oldDirectories())
                .identities()
                .equals(transfer.items().stream().map(Transfer.Item::identity).toList()));
  }
}
