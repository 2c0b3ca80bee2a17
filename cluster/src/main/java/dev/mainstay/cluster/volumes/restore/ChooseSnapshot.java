package dev.mainstay.cluster.volumes.restore;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.volumes.ClaimName;
import dev.mainstay.cluster.volumes.Sizes;
import dev.mainstay.cluster.volumes.VolumeError;
import dev.mainstay.controller.volumes.Backup;
import dev.mainstay.controller.volumes.Snapshot;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.Message;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.function.Predicate;

/** Chooses the backup to restore. Pure. */
final class ChooseSnapshot {
  private ChooseSnapshot() {}

  /**
   * One of the complete {@code backups} of {@code claim}, which are sorted from old to new.
   *
   * @param choice the start of an ID; a time, for the last backup until then; or empty for the
   *     latest
   */
  static Snapshot of(ClaimName claim, List<Snapshot> backups, String choice) {
    List<Snapshot> matches = backups.stream().filter(filter(choice)).toList();
    if (matches.isEmpty()) {
      throw new Failure.Usage(
          VolumeError.VOLUME_BACKUP_MISSING,
          claim + " has no backup" + (choice.isEmpty() ? "" : " that matches " + choice),
          Message.of("Run %s to see the backups.", mainstay("volumes backups")));
    }
    Snapshot latest = matches.getLast();
    // A volume that has started empty in a rebuilt cluster has the latest backup.
    String first = matches.getFirst().tag(Snapshot.SERIES);
    if (choice.isEmpty() && !latest.tag(Snapshot.SERIES).equals(first)) {
      Backup earlier =
          matches.stream()
              .filter(one -> !one.tag(Snapshot.SERIES).equals(latest.tag(Snapshot.SERIES)))
              .toList()
              .getLast()
              .backup()
              .orElseThrow();
      throw new Failure.Refused(
          VolumeError.VOLUME_BACKUP_AMBIGUOUS,
          claim.toString(),
          "its backups "
              + describe(earlier)
              + " and "
              + describe(latest.backup().orElseThrow())
              + " have unrelated data, because the volume has once started empty",
          "Nothing was changed. Choose one with `--backup ID`, or pass a time to `--backup`.");
    }
    return latest;
  }

  static Predicate<Snapshot> filter(String choice) {
    if (choice.isEmpty() || choice.equals("latest")) {
      return _ -> true;
    }
    if (choice.matches("[0-9a-f]{8,64}")) {
      return snapshot -> snapshot.id().startsWith(choice);
    }
    try {
      Instant limit = Instant.parse(choice);
      return snapshot -> snapshot.time().getEpochSecond() <= limit.getEpochSecond();
    } catch (DateTimeParseException _) {
      throw new Failure.Usage(
          GeneralError.USAGE,
          "--backup: \"" + choice + "\" is neither the ID of a backup nor a time",
          "Use an ID with eight digits, `latest`, or a time such as 2027-01-31T12:00:00Z.");
    }
  }

  static String describe(Backup backup) {
    return "%s (%s, %s)".formatted(backup.shortId(), backup.started(), Sizes.text(backup.bytes()));
  }
}
