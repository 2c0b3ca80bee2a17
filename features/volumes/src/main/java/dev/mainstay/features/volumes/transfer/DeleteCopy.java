package dev.mainstay.features.volumes.transfer;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.Disruption;
import dev.mainstay.features.volumes.ClusterVolumes;
import dev.mainstay.features.volumes.Transfer;
import dev.mainstay.features.volumes.TransferAction;
import dev.mainstay.features.volumes.Volume;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.features.volumes.VolumeError;
import dev.mainstay.features.volumes.VolumePlan;
import dev.mainstay.features.volumes.disks.Directories;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import java.util.List;
import java.util.Optional;

/** Deletes the old directories of a transfer that has switched, and then its record. */
public record DeleteCopy(Transfer transfer) implements TransferAction {

  /** The step for this action. */
  public VolumePlan.Part part(VolumeContext context) {
    String node = context.shortName(transfer.source());
    return new VolumePlan.Part(
        node,
        (context.node(transfer.source()).isPresent()
                ? "delete the unused copy of %s on %s: %s"
                : "forget the unused copy of %s, because %s has left the cluster: %s")
            .formatted(
                ClaimName.join(claims()), node, String.join(", ", transfer.oldDirectories())),
        Disruption.NONE,
        this);
  }

  @Override
  public void run(VolumeContext context, Progress progress) throws InterruptedException {
    Optional<NodeSpec> node = context.node(transfer.source());
    if (node.isPresent()) {
      Directories directories = new Directories(context, transfer.source());
      directories.requireUnnamed(transfer.oldDirectories());
      if (transfer.kind() == Transfer.Kind.MOVE) {
        requireOtherCopy(context);
      }
      context.save(transfer.at(Transfer.Stage.LEFTOVER));
      progress.at("deleting the old copy");
      try {
        directories.delete(transfer.oldDirectories());
      } catch (Failure.Unreachable unreachable) {
        if (transfer.kind() == Transfer.Kind.MOVE) {
          throw unreachable;
        }
        progress.warn(
            node.get().name()
                + " does not respond, so the unused copy is still on its disk; it no longer keeps"
                + " the node from being removed");
        return;
      }
    }
    context.forget(transfer);
  }

  private void requireOtherCopy(VolumeContext context) throws InterruptedException {
    ClusterVolumes volumes = context.volumes();
    for (Volume volume :
        claims().stream().flatMap(claim -> volumes.find(claim).stream()).toList()) {
      if (!new Directories(context, volume.node()).has(List.of(volume.local().path()))) {
        throw new Failure.Refused(
            VolumeError.VOLUME_COPY_KEPT,
            volume.claim().toString(),
            "the other copy was not deleted, because the directory that the claim uses is missing"
                + " on "
                + context.shortName(volume.node()),
            Message.of(
                "Mount the disk of that node, or return to the other copy with %s.",
                mainstay("volumes undo " + volume.claim())));
      }
    }
  }
}
