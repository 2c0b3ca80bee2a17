package dev.mainstay.cluster.etcd;

import dev.mainstay.cluster.etcd.ListBackups.Backup;
import dev.mainstay.cluster.etcd.bucket.Bucket;
import dev.mainstay.cluster.etcd.contents.SnapshotContents;
import dev.mainstay.cluster.etcd.members.EtcdError;
import dev.mainstay.engine.FanOut;
import dev.mainstay.model.ClusterHome;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.storage.FileErrors;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

/**
 * The etcd backup from which a lost cluster is rebuilt. It is downloaded into a private directory,
 * which {@link #close} deletes. No host is needed.
 */
public final class RebuildSource implements AutoCloseable {
  private static final Duration CONNECT = Duration.ofSeconds(2);

  private final BackupDownload download;
  private final ClusterBackup backup;
  private final BackupFile file;
  private final SnapshotContents contents;
  private final List<String> damaged;

  private RebuildSource(BackupDownload download, Path file, Path identity, List<String> damaged)
      throws IOException {
    this.download = download;
    this.damaged = damaged;
    this.backup = ClusterBackup.open(file, Optional.of(identity));
    this.file = BackupFile.open(file, Optional.of(identity));
    // A run that is killed later must not leave the cluster's Secrets behind.
    Path snapshot = decrypt();
    this.contents = new SnapshotContents(snapshot);
    Files.delete(snapshot);
  }

  /**
   * Opens the newest encrypted backup, and reads all of it.
   *
   * @param at the latest acceptable time
   * @param local a directory whose backups count besides those in the bucket
   * @throws Failure if there is none, it is damaged, or {@code identity} does not decrypt it
   */
  public static RebuildSource open(
      ClusterSpec spec,
      ClusterHome home,
      Clock clock,
      Path identity,
      Optional<Instant> at,
      Optional<Path> local)
      throws InterruptedException {
    var _ = AgeEncryption.identities(identity);
    ListBackups.InBucket bucket = ListBackups.inBucket(spec, clock);
    List<Backup> all = new ArrayList<>(bucket.complete());
    local.map(ListBackups::here).ifPresent(all::addAll);
    Backup chosen = choose(spec, all, at, clock.instant());
    home.keepOutOfGit();
    try {
      BackupDownload download = new BackupDownload(home.directory().resolve("downloads"));
      try {
        return new RebuildSource(
            download, fetch(spec, clock, chosen, download), identity, bucket.damaged());
      } catch (IOException | RuntimeException | InterruptedException failed) {
        download.delete();
        throw failed;
      }
    } catch (IOException broken) {
      throw new Failure.Failed(
          GeneralError.LOCAL_IO,
          "cannot unpack the etcd backup in " + home.directory() + ": " + FileErrors.reason(broken),
          FileErrors.WRITE_ADVICE);
    }
  }

  /** A time also decides between clusters that had the same name. */
  static Backup choose(ClusterSpec spec, List<Backup> all, Optional<Instant> at, Instant now) {
    List<Backup> usable =
        all.stream()
            .filter(one ->
                one.record().cluster().equals(spec.name().value())
                    && one.record().encrypted().isPresent()
                    && at.filter(one.record().at()::isAfter).isEmpty())
            .sorted(Comparator.comparing(one -> one.record().at()))
            .toList();
    Optional<Backup> latest;
    try {
      latest =
          ChooseBackup.latest(
              usable.stream()
                  .filter(one ->
                      at.isEmpty()
                          || one.record().clusterId().equals(usable.getLast().record().clusterId()))
                  .toList(),
              Set.of(),
              now);
    } catch (Failure.Refused ambiguous) {
      throw new Failure.Refused(
          ambiguous.code(),
          ambiguous.what(),
          "Nothing was changed. Pass `--at TIME`. It selects the cluster that has the last backup"
              + " until that time.");
    }
    return latest.orElseThrow(() -> notFound(spec, at));
  }

  private static Failure notFound(ClusterSpec spec, Optional<Instant> at) {
    return new Failure.Refused(
        EtcdError.BACKUP_NOT_FOUND,
        "no encrypted etcd backup of cluster "
            + spec.name()
            + " was found"
            + at.map(time -> " until " + time).orElse(""),
        spec.etcdBackup().bucket().isEmpty()
            ? "Nothing was changed. A rebuild needs `etcd.backup.recipient` and `etcd.backup.s3` in"
                + " the cluster file."
            : "Nothing was changed. Check `name` and `etcd.backup.s3.url` in the cluster file"
                + (at.isPresent() ? ", or choose a later time." : "."));
  }

  private static Path fetch(ClusterSpec spec, Clock clock, Backup backup, BackupDownload download)
      throws IOException, InterruptedException {
    if (backup.location() == ListBackups.Location.LOCAL) {
      return Path.of(backup.file());
    }
    try (Bucket bucket = new Bucket(spec.etcdBackup().bucket().orElseThrow(), clock)) {
      return download.save(backup, (suffix, out) -> bucket.download(backup.name() + suffix, out));
    }
  }

  public ClusterBackup backup() {
    return backup;
  }

  /** The name of its file. */
  public String name() {
    return String.valueOf(file.path().getFileName());
  }

  /** The names of the other backups in the bucket that have lost a file. */
  public List<String> damagedBackups() {
    return damaged;
  }

  public SnapshotContents contents() {
    return contents;
  }

  /** The caller may write its own temporary files there. */
  public Path directory() {
    return download.directory();
  }

  /** Writes the unencrypted snapshot into the {@link #directory}, and returns its path. */
  public Path decrypt() throws IOException {
    Path snapshot = directory().resolve("snapshot.db");
    try (InputStream in = file.snapshot()) {
      Files.copy(in, snapshot);
    }
    return snapshot;
  }

  /**
   * The masters in the backup at whose addresses an API server of this cluster responds. This needs
   * no login, so it also finds masters whose addresses are no longer in the cluster file.
   */
  public List<NodeSpec> respondingMasters() throws InterruptedException {
    List<NodeSpec> masters = contents.configuration().map(ClusterSpec::masters).orElse(List.of());
    SSLContext tls = backup.trust();
    return FanOut.present(
        masters,
        master ->
            Optional.of(master)
                .filter(
                    _ -> responds(tls, master.ssh().address().orElse(master.address().value()))));
  }

  private static boolean responds(SSLContext tls, String address) {
    try (SSLSocket socket = (SSLSocket) tls.getSocketFactory().createSocket()) {
      socket.connect(new InetSocketAddress(address, 6443), (int) CONNECT.toMillis());
      socket.setSoTimeout((int) CONNECT.multipliedBy(3).toMillis());
      socket.startHandshake();
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  @Override
  public void close() {
    download.delete();
  }
}
