package dev.mainstay.server.runs;

import dev.mainstay.cluster.etcd.BackupEtcd;
import dev.mainstay.cluster.etcd.ListBackups;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.operations.BackupOperation;
import dev.mainstay.operations.run.ManagedCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/**
 * The etcd backups of clusters. Those that the server takes are in a directory for each cluster.
 */
public record Backups(Path directory) {

  /**
   * One backup.
   *
   * @param reference identifies it in a request to restore
   * @param location server, master or bucket
   */
  public record StoredBackup(
      String reference, String location, Instant takenAt, long bytes, boolean isEncrypted) {}

  /** The backups, newest first, and the locations that could not be listed. */
  public record Listing(List<StoredBackup> backups, List<Failure> unreachable) {}

  public Listing list(ManagedCluster cluster) throws InterruptedException {
    ListBackups.Listed listed = new BackupOperation(cluster).list(of(cluster));
    return new Listing(
        listed.backups().stream().map(Backups::stored).toList(), listed.unreachable());
  }

  private static StoredBackup stored(ListBackups.Backup backup) {
    return new StoredBackup(
        reference(backup),
        backup.location() == ListBackups.Location.LOCAL ? "server" : backup.location().word(),
        backup.record().at(),
        backup.record().size(),
        backup.record().encrypted().isPresent());
  }

  private static String reference(ListBackups.Backup backup) {
    return backup.location() == ListBackups.Location.LOCAL ? backup.name() : backup.reference();
  }

  /**
   * What to pass to a restore. Only a listed backup is accepted, because a restore opens any path.
   */
  String locate(ManagedCluster cluster, String reference) throws InterruptedException {
    return new BackupOperation(cluster)
        .list(of(cluster)).backups().stream()
            .filter(backup -> reference(backup).equals(reference))
            .map(ListBackups.Backup::reference)
            .findFirst()
            .orElseThrow(() ->
                new Failure.Usage(
                    GeneralError.USAGE,
                    "the cluster has no backup named " + reference,
                    "Choose one from the list of backups."));
  }

  /**
   * The files of a backup on the server: its snapshot, its record and any keys. Empty if it is not
   * listed.
   */
  List<Path> files(String cluster, String name) {
    return BackupOperation.listLocal(directory.resolve(cluster)).stream()
        .filter(backup -> backup.name().equals(name))
        .flatMap(
            backup -> Stream.of("", ".json", ".pki").map(suffix -> Path.of(backup.file() + suffix)))
        .filter(path -> !Files.notExists(path))
        .toList();
  }

  /** How many backups to keep after the next one: all that are recent, and at least the minimum. */
  static int kept(List<Instant> taken, Retention.Periods periods, Instant now) {
    Instant oldest = now.minus(Duration.ofDays(periods.backupDays()));
    return Math.toIntExact(
        Math.max(periods.minBackups(), 1 + taken.stream().filter(oldest::isBefore).count()));
  }

  /** Old backups are deleted only after the new one has been verified. */
  BackupEtcd.Made create(ManagedCluster cluster, Retention.Periods periods)
      throws InterruptedException {
    List<Instant> taken =
        BackupOperation.listLocal(of(cluster)).stream()
            .map(backup -> backup.record().at())
            .toList();
    return new BackupOperation(cluster)
        .create(
            new BackupEtcd.Request(
                of(cluster),
                Optional.empty(),
                List.of(),
                OptionalInt.of(kept(taken, periods, cluster.clock().instant()))));
  }

  /**
   * Renames the directory of a removed cluster, so that a later one with its name cannot restore
   * from it.
   */
  public void retire(String cluster, Instant now) {
    try {
      if (Files.isDirectory(directory.resolve(cluster))) {
        Files.move(
            directory.resolve(cluster),
            directory.resolve(cluster + ".removed-" + now.getEpochSecond()));
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  Path of(ManagedCluster cluster) {
    return directory.resolve(cluster.spec().name().value());
  }

  /**
   * The backups in the server's own directory. Listing them needs no host, so pages need not wait
   * for the next inspection.
   */
  public List<StoredBackup> listLocal(String cluster) {
    try {
      return BackupOperation.listLocal(directory.resolve(cluster)).stream()
          .map(Backups::stored)
          .toList();
    } catch (Failure unreadable) {
      // The inspection reports this, and its list is still shown.
      return List.of();
    }
  }
}
