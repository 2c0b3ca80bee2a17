package dev.mainstay.features.volumes.restore;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.controller.volumes.Backup;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.features.volumes.Transfer;
import dev.mainstay.features.volumes.TransferAction;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.features.volumes.VolumeError;
import dev.mainstay.features.volumes.transfer.RunTransfer;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import java.time.Duration;
import java.util.List;

/** Restores the backups of {@code transfer}. {@code timeout} is the limit of each wait for pods. */
public record RestoreVolumes(Transfer transfer, Duration timeout) implements TransferAction {

  @Override
  public void run(VolumeContext context, Progress progress) throws InterruptedException {
    new RunTransfer(context, timeout).run(transfer, report -> download(context, report), progress);
  }

  private void download(VolumeContext context, Progress progress) throws InterruptedException {
    for (Transfer.Item item : transfer.items()) {
      Transfer.Origin origin = item.origin().orElseThrow();
      progress.at("restoring the backup " + origin.backup().shortId() + " of " + origin.claim());
      String parent =
          origin.backup().kind() == Backup.Kind.DUMP
              ? ""
              : origin.path().replaceFirst("/[^/]*$", "");
      try {
        context.run(
            transfer.target(),
            "restoring a volume",
            "volumes/backup/restore",
            List.of(origin.claim(), origin.backup().id(), item.directory(), parent),
            Duration.ofDays(1));
      } catch (Failure.Failed failed) {
        throw new Failure.Failed(
            VolumeError.VOLUME_TRANSFER_FAILED,
            item.claim().toString(),
            "the backup %s could not be restored: %s"
                .formatted(origin.backup().shortId(), failed.what()),
            Message.of(
                "The claim is unchanged. If the bucket or the disk was the cause, fix it and run"
                    + " the same command again. If the backup is damaged, choose another one with"
                    + " `--backup ID`. To cancel the restore, run %s.",
                mainstay("volumes undo " + item.claim())));
      }
    }
  }

  /** The size of the backups of {@code items}. */
  public static long bytes(List<Transfer.Item> items) {
    return items.stream().mapToLong(item -> item.origin().orElseThrow().backup().bytes()).sum();
  }
}
