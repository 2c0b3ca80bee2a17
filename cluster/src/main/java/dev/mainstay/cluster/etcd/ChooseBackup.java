package dev.mainstay.cluster.etcd;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.etcd.ListBackups.Backup;
import dev.mainstay.cluster.etcd.members.EtcdError;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Chooses the entry of the backup list that the user means. Pure functions. */
public final class ChooseBackup {
  /** How far the clocks of the masters and the control machine may differ. */
  private static final Duration SKEW = Duration.ofHours(1);

  private ChooseBackup() {}

  /** The backup that has {@code name} as its name, path or reference; the nearest copy wins. */
  public static Optional<Backup> named(List<Backup> backups, String name) {
    return backups.stream()
        .filter(backup ->
            List.of(backup.name(), backup.file(), backup.reference()).contains(name)
                || backup
                    .host()
                    .filter(host -> name.equals(host + ":" + backup.name()))
                    .isPresent())
        .min(Comparator.comparing(Backup::location));
  }

  /**
   * The backup that {@code latest} stands for. That is the newest one, with four exceptions: an
   * unfinished restore keeps its backup; a snapshot of the data that a restore discarded, or from
   * before an adoption, is never chosen; neither is the outdated snapshot of a member without a
   * leader; and a backup that is dated in the future counts as the oldest.
   *
   * @param unfinished the SHA-256 of each snapshot whose restore is unfinished
   * @throws Failure.Refused if the backups belong to several clusters with the same name
   */
  public static Optional<Backup> latest(List<Backup> backups, Set<String> unfinished, Instant now) {
    Comparator<Backup> preferred =
        Comparator.comparing((Backup backup) -> unfinished.contains(backup.record().sha256()))
            .thenComparing(backup -> backup.record().at().isBefore(now.plus(SKEW)))
            .thenComparing(backup -> backup.record().at())
            .thenComparing(Backup::location, Comparator.reverseOrder());
    Map<String, Backup> byCluster = new TreeMap<>();
    backups.stream()
        .filter(backup -> !backup.name().matches("etcd-restore-.*/before\\.db"))
        .filter(backup -> !backup.record().precedesAdoption())
        .filter(backup -> !isOutdated(backup.record(), backups))
        .sorted(preferred)
        .forEach(backup -> byCluster.put(backup.record().clusterId(), backup));
    if (byCluster.size() > 1) {
      throw new Failure.Refused(
          EtcdError.LATEST_BACKUP_AMBIGUOUS,
          "the backups belong to several clusters with this name; the newest backup of each cluster"
              + " is:\n"
              + byCluster.values().stream()
                  .sorted(preferred.reversed())
                  .map(backup -> "%s (%s)".formatted(backup.name(), backup.record().at()))
                  .collect(Collectors.joining("\n")),
          Message.of(
              "Nothing was changed. Pass the name of a backup instead of `latest`. To see all"
                  + " backups, run %s.",
              mainstay("etcd backups")));
    }
    return byCluster.values().stream().findFirst();
  }

  /** A member that is cut off from the others keeps taking snapshots of the same old data. */
  private static boolean isOutdated(BackupRecord record, List<Backup> backups) {
    return record.role().equals("alone")
        && backups.stream()
            .map(Backup::record)
            .anyMatch(other ->
                other.etcdCluster().equals(record.etcdCluster())
                    && other.revision() > record.revision());
  }
}
