package dev.mainstay.operations;

import dev.mainstay.cluster.etcd.BackupEtcd;
import dev.mainstay.cluster.etcd.BackupSource;
import dev.mainstay.cluster.etcd.ListBackups;
import dev.mainstay.cluster.etcd.VerifyBackup;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.SharedHistory;
import dev.mainstay.ssh.Hosts;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Creates, lists and verifies etcd backups. None of this changes the cluster, so it takes no lock.
 */
public final class BackupOperation {
  private final ManagedCluster cluster;

  public BackupOperation(ManagedCluster cluster) {
    this.cluster = cluster;
  }

  public BackupEtcd.Made create(BackupEtcd.Request request) throws InterruptedException {
    try (Hosts hosts = cluster.connect()) {
      BackupEtcd.Made made = new BackupEtcd(hosts, cluster.clock()).backup(cluster.spec(), request);
      new SharedHistory(cluster).recordSuccess(hosts, "etcd backup");
      return made;
    }
  }

  /** The backups in the local {@code directory} and those on the masters and in the bucket. */
  public ListBackups.Listed list(Path directory) throws InterruptedException {
    try (Hosts hosts = cluster.connect()) {
      return new ListBackups(hosts, cluster.clock()).list(cluster.spec(), directory);
    }
  }

  /** The backups in the local {@code directory}, newest first. */
  public static List<ListBackups.Backup> listLocal(Path directory) {
    return ListBackups.here(directory);
  }

  /** Verifies {@code backup}. An encrypted backup needs the age {@code identity} file. */
  public VerifyBackup.Proof verify(Path backup, Optional<Path> identity)
      throws InterruptedException {
    return verify(backup.toString(), identity);
  }

  /** The same for a path, a name or reference from {@link #list}, or {@code latest}. */
  public VerifyBackup.Proof verify(String backup, Optional<Path> identity)
      throws InterruptedException {
    try (BackupSource source =
            new BackupSource(cluster.spec(), cluster.home(), cluster.clock(), backup, identity);
        Hosts hosts = cluster.connect()) {
      Path file = source.file(hosts, false);
      VerifyBackup.Proof proof = new VerifyBackup(hosts).verify(cluster.spec(), file, identity);
      // a downloaded copy is about to be deleted
      Path shown = source.isDownloaded() ? Path.of(String.valueOf(file.getFileName())) : file;
      return new VerifyBackup.Proof(shown, proof.record(), proof.proven(), proof.open());
    }
  }
}
