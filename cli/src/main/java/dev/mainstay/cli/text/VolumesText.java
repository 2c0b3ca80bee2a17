package dev.mainstay.cli.text;

import dev.mainstay.features.volumes.Sizes;
import dev.mainstay.features.volumes.backup.VolumeBackups;
import dev.mainstay.features.volumes.status.VolumeList;
import dev.mainstay.model.Message;
import java.util.stream.Collectors;

/** Volumes and their backups as tables. */
public final class VolumesText {
  private VolumesText() {}

  public static Message table(VolumeList list) {
    Table table = new Table("CLAIM", "NODE", "SIZE", "POLICY", "LAST BACKUP");
    StringBuilder copies = new StringBuilder();
    for (VolumeList.Entry volume : list.volumes()) {
      table.row(
          volume.claim(),
          volume.node().isEmpty() ? "-" : volume.node(),
          volume.bytes().map(Sizes::text).orElse("-"),
          volume.policy(),
          volume
              .lastBackup()
              .map(backup -> backup.time().toString())
              .orElse(volume.backups().equals("off") ? "off" : "none"));
      copies.append(copies(volume));
    }
    return ProblemText.below(
        list.volumes().isEmpty()
            ? "The add-on local-storage has no volumes."
            : table.toString().stripTrailing() + copies,
        list.problems());
  }

  /** A table would leave out the origin, which tells the copies apart. */
  private static String copies(VolumeList.Entry volume) {
    return volume.copies().isEmpty()
        ? ""
        : volume.copies().stream()
            .map(copy ->
                "\n  %s  %s  %s  %s at %s"
                    .formatted(
                        copy.id(),
                        copy.node(),
                        copy.bytes().map(Sizes::text).orElse("-"),
                        copy.origin(),
                        copy.time()))
            .collect(Collectors.joining("", "\n\nUnused copies of " + volume.claim() + ":", ""));
  }

  public static Message table(VolumeBackups.Result result) {
    Table table = new Table("CLAIM", "ID", "TIME", "SIZE", "KIND");
    result
        .backups()
        .forEach(backup ->
            table.row(
                backup.claim(),
                backup.id(),
                backup.time().toString(),
                Sizes.text(backup.bytes()),
                backup.kind() + (backup.isForeign() ? ", from another cluster" : "")));
    return ProblemText.below(
        !result.backups().isEmpty()
            ? table.toString()
            : result.problemsAndNotices().isEmpty() ? "No backups." : "",
        result.problemsAndNotices());
  }
}
