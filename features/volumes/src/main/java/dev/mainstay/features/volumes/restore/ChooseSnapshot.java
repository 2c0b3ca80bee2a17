package dev.mainstay.features.volumes.restore;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.controller.volumes.Backup;
import dev.mainstay.controller.volumes.Snapshot;
import dev.mainstay.features.volumes.Sizes;
import dev.mainstay.features.volumes.VolumeError;
import dev.mainstay.features.volumes.backup.BackupHistory;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.Message;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Chooses the backup to restore. Pure.
 *
 * <p>An ID selects any backup. Otherwise, the latest backup of this cluster wins, or else that of
 * another one. If that choice could be the wrong data, a person must decide.
 */
public final class ChooseSnapshot {
  /** The clocks of a node and of this machine may differ by this much. */
  public static final Duration CLOCK_SKEW = Duration.ofMinutes(5);

  private ChooseSnapshot() {}

  /**
   * One of the backups of {@code claim}. Throws {@link Failure.Usage} if none matches, and {@link
   * Failure.Refused} if the choice is ambiguous.
   *
   * @param choice the start of an ID; a time, for the last backup until then; or {@code latest} or
   *     empty for the latest
   */
  public static Snapshot of(ClaimName claim, BackupHistory history, String choice) {
    List<Snapshot> matches = history.backups().stream().filter(filter(choice)).toList();
    if (matches.isEmpty()) {
      throw new Failure.Usage(
          VolumeError.VOLUME_BACKUP_MISSING,
          claim + " has no backup" + (choice.isEmpty() ? "" : " that matches " + choice),
          Message.of("Run %s to see the backups.", mainstay("volumes backups")));
    }
    Predicate<Snapshot> isPast = one -> !one.time().isAfter(history.now().plus(CLOCK_SKEW));
    Snapshot latest = prefer(prefer(matches, history::isOwn), isPast).getLast();
    List<Snapshot> past = prefer(matches, isPast);
    Optional<Snapshot> parallel = history.isOwn(latest) ? Optional.empty() : parallel(past, latest);
    if (parallel.isPresent()) {
      throw ambiguous(
          claim,
          parallel.get(),
          latest,
          "are from two other clusters that ran at the same time",
          "Nothing was changed. Choose one with `--backup ID`.");
    }
    Optional<Snapshot> unrelated = isLatest(choice) ? unrelated(past, latest) : Optional.empty();
    if (unrelated.isPresent()) {
      throw ambiguous(
          claim,
          unrelated.get(),
          latest,
          "have unrelated data, because the volume has once started empty",
          "Nothing was changed. Choose one with `--backup ID`, or pass a time to `--backup`.");
    }
    return latest;
  }

  private static Failure ambiguous(
      ClaimName claim, Snapshot one, Snapshot other, String why, String advice) {
    return new Failure.Refused(
        VolumeError.VOLUME_BACKUP_AMBIGUOUS,
        claim.toString(),
        "its backups %s and %s %s"
            .formatted(
                describe(one.backup().orElseThrow()), describe(other.backup().orElseThrow()), why),
        advice);
  }

  private static List<Snapshot> prefer(List<Snapshot> backups, Predicate<Snapshot> isBetter) {
    return backups.stream().anyMatch(isBetter)
        ? backups.stream().filter(isBetter).toList()
        : backups;
  }

  /** The last backup of another cluster, if it was made after that of {@code latest} had begun. */
  private static Optional<Snapshot> parallel(List<Snapshot> backups, Snapshot latest) {
    Instant begun = firstWithSame(Snapshot.CLUSTER, backups, latest);
    return backups.reversed().stream()
        .filter(one -> !one.hasSame(Snapshot.CLUSTER, latest) && one.time().isAfter(begun))
        .findFirst();
  }

  /**
   * The last backup of data that the claim had before it started empty, as it does in a rebuilt
   * cluster. A claim that another cluster still backs up only has the same name.
   */
  private static Optional<Snapshot> unrelated(List<Snapshot> backups, Snapshot latest) {
    Instant begun = firstWithSame(Snapshot.SERIES, backups, latest);
    Set<String> seen = new HashSet<>(Set.of(latest.tag(Snapshot.SERIES)));
    return backups.reversed().stream()
        .filter(last -> seen.add(last.tag(Snapshot.SERIES)))
        .filter(last -> firstWithSame(Snapshot.SERIES, backups, last).isBefore(begun))
        .filter(last ->
            last.time().isBefore(begun)
                || last.hasSame(Snapshot.CLUSTER, latest)
                || last.hasSame(Snapshot.CLAIM_UID, latest))
        .findFirst();
  }

  private static Instant firstWithSame(String tag, List<Snapshot> backups, Snapshot other) {
    return backups.stream().filter(one -> one.hasSame(tag, other)).findFirst().orElse(other).time();
  }

  private static boolean isLatest(String choice) {
    return choice.isEmpty() || choice.equals("latest");
  }

  static Predicate<Snapshot> filter(String choice) {
    if (isLatest(choice)) {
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
