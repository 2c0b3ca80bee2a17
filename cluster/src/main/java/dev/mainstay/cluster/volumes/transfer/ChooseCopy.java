package dev.mainstay.cluster.volumes.transfer;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.volumes.ClaimName;
import dev.mainstay.cluster.volumes.ClusterVolumes;
import dev.mainstay.cluster.volumes.Disk;
import dev.mainstay.cluster.volumes.Transfer;
import dev.mainstay.cluster.volumes.VolumeAction;
import dev.mainstay.cluster.volumes.VolumeContext;
import dev.mainstay.cluster.volumes.VolumeError;
import dev.mainstay.cluster.volumes.VolumePlan;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.Disruption;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Plans {@code volumes undo} and {@code volumes discard}, which choose between two copies. */
public record ChooseCopy(VolumeContext context, Duration timeout) {
  /** Returns {@code claim} to the data that it had before its last transfer. */
  public VolumePlan undo(ClaimName claim) throws InterruptedException {
    ClusterVolumes volumes = context.volumes();
    Transfer last =
        volumes
            .unfinished(claim)
            .or(() ->
                volumes.copies(claim).reversed().stream()
                    .filter(copy -> copy.stage() == Transfer.Stage.KEPT)
                    .findFirst())
            .orElseThrow(() ->
                new Failure.Usage(
                    VolumeError.VOLUME_NOT_FOUND,
                    claim + " has no unfinished transfer and no kept copy",
                    Message.of("Run %s to see the volumes.", mainstay("volumes list"))));
    VolumePlan.Part part =
        last.kind() == Transfer.Kind.UNDO && !last.hasFinished()
            ? swap(last)
            : new Rebind(context).hasSwitched(last) ? swap(reversed(last, volumes)) : cancel(last);
    return VolumePlan.of("volumes/undo", "return to the earlier data", List.of(part));
  }

  private Transfer reversed(Transfer last, ClusterVolumes volumes) throws InterruptedException {
    for (ClaimName claim : last.claims()) {
      Optional<Transfer> other =
          volumes
              .unfinished(claim)
              .filter(open -> !open.equals(last) || open.stage() == Transfer.Stage.SWITCHING);
      if (other.isPresent()) {
        throw other.get().refusal(context.spec());
      }
    }
    Transfer back =
        last.reversed(Transfer.Kind.UNDO, item -> volumes.require(item.claim()).local().object());
    if (last.kind().followsLoss()
        || last.oldDirectories().isEmpty()
        || back.items().stream().anyMatch(item -> !item.old().node().equals(back.source()))) {
      throw new Failure.Refused(
          VolumeError.VOLUME_CANNOT_MOVE,
          ClaimName.join(last.claims()),
          "there is no earlier copy to which all these claims can return",
          Message.of(
              "Nothing was changed. Run %s to choose a backup instead.",
              mainstay("volumes backups")));
    }
    new Existing(context, back).prepare(_ -> {});
    new ClaimPods(context, back).requireRestartable();
    return back.awaitingPod(false);
  }

  private VolumePlan.Part swap(Transfer back) {
    return new VolumePlan.Part(
        context.shortName(back.target()),
        "stop the pods of %s, and bind it to its earlier copy on %s; the current data is kept on %s"
            .formatted(
                ClaimName.join(back.claims()),
                context.shortName(back.target()),
                context.shortName(back.source())),
        "",
        Disruption.NODE,
        new Swap(back, timeout));
  }

  private VolumePlan.Part cancel(Transfer transfer) {
    return new VolumePlan.Part(
        context.shortName(transfer.source()),
        "cancel %s, which keeps its current data, and delete the other copy"
            .formatted(transfer.describe()),
        "",
        Disruption.NONE,
        new CancelTransfer(transfer));
  }

  /** Deletes every copy of {@code claim} that is not in use. */
  public VolumePlan discard(ClaimName claim) throws InterruptedException {
    ClusterVolumes volumes = context.volumes();
    List<VolumePlan.Part> parts = new ArrayList<>();
    volumes.copies(claim).forEach(copy -> parts.add(new DeleteCopy(copy).part(context)));
    Optional<Transfer> open = volumes.unfinished(claim);
    if (open.isPresent()) {
      boolean hasSwitched = new Rebind(context).hasSwitched(open.get());
      if (open.get().kind().followsLoss()
          || (hasSwitched && open.get().stage() == Transfer.Stage.SWITCHING)) {
        throw open.get().refusal(context.spec());
      }
      parts.add(hasSwitched ? new DeleteCopy(open.get()).part(context) : cancel(open.get()));
    } else if (parts.isEmpty()) {
      volumes.require(claim);
    }
    return VolumePlan.of("volumes/discard", "delete the unused copies", parts);
  }

  private record Swap(Transfer transfer, Duration timeout) implements VolumeAction {
    @Override
    public List<ClaimName> claims() {
      return transfer.claims();
    }

    @Override
    public void run(VolumeContext context, Progress progress) throws InterruptedException {
      new RunTransfer(context, timeout).run(transfer, new Existing(context, transfer), progress);
    }
  }

  /** The directories already have their data. */
  private record Existing(VolumeContext context, Transfer transfer) implements Fill {
    @Override
    public void prepare(Progress progress) throws InterruptedException {
      if (Disk.query(
              context.remote(), context.require(transfer.target()), transfer.newDirectories())
          .identities()
          .contains("")) {
        throw new Failure.Refused(
            VolumeError.VOLUME_NOT_FOUND,
            ClaimName.join(transfer.claims()),
            "the earlier copy is missing on " + context.shortName(transfer.target()),
            "No pod was stopped. Check that the disk of the volume is mounted.");
      }
    }
  }
}
