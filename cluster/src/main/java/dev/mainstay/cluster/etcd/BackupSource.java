package dev.mainstay.cluster.etcd;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.etcd.ListBackups.Backup;
import dev.mainstay.cluster.etcd.bucket.Bucket;
import dev.mainstay.cluster.etcd.members.EtcdError;
import dev.mainstay.cluster.etcd.members.EtcdFacts;
import dev.mainstay.cluster.etcd.members.EtcdView;
import dev.mainstay.cluster.etcd.members.ObserveEtcd;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.model.ClusterHome;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.storage.FileErrors;
import dev.mainstay.ssh.Hosts;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Mutable: provides the backup that the user named as a file on the control machine. The name is a
 * path, an entry of {@link ListBackups}, or {@code latest}. A backup on a master or in the bucket
 * is downloaded once, and {@link #close} deletes that copy.
 */
public final class BackupSource implements AutoCloseable {
  private static final String LATEST = "latest";
  private static final Duration DEADLINE = Duration.ofHours(2);

  /** The names and references of backups that are stored elsewhere. */
  private static final Pattern REMOTE =
      Pattern.compile(
          String.join(
              "|",
              LATEST,
              "https?://.+",
              "[a-z0-9-]{2,}:.+",
              "/var/lib/mainstay/.+",
              "etcd-[^/]+/before\\.db",
              "[a-z0-9-]+-\\d{8}T\\d{6}Z(-[a-z0-9-]+)?\\.db(\\.age)?"));

  private final ClusterSpec spec;
  private final ClusterHome home;
  private final Clock clock;
  private final Optional<Path> identity;
  private String name;
  private Optional<Path> file;
  private Optional<BackupDownload> download = Optional.empty();

  /**
   * Connects to nothing yet.
   *
   * @param identity the age identity file
   * @throws Failure.Usage if the identity is unusable, or {@code name} can only be a local file and
   *     is not a backup
   */
  public BackupSource(
      ClusterSpec spec, ClusterHome home, Clock clock, String name, Optional<Path> identity) {
    this.spec = spec;
    this.home = home;
    this.clock = clock;
    this.name = name;
    this.identity = identity;
    this.file = local(name, home);
    if (file.isPresent()) {
      BackupFile.open(file.get(), identity);
    } else {
      identity.ifPresent(AgeEncryption::identities);
    }
  }

  private static Optional<Path> local(String name, ClusterHome home) {
    try {
      Path path = Path.of(name);
      Path listed = home.etcdBackups().resolve(path);
      if (Files.isRegularFile(path)) {
        return Optional.of(path);
      }
      if (Files.isRegularFile(listed)) {
        return Optional.of(listed);
      }
      // The names that `etcd backup` chooses have no node in them.
      boolean isManual = name.matches(home.directory().getFileName() + "-\\d{8}T\\d{6}Z\\..*");
      return REMOTE.matcher(name).matches() && !isManual ? Optional.empty() : Optional.of(path);
    } catch (InvalidPathException notOnWindows) {
      return Optional.empty();
    }
  }

  /** The name as given, or the backup's reference once it has been chosen from the list. */
  public String name() {
    return name;
  }

  /**
   * The backup file, next to its {@code .json} and {@code .pki} files.
   *
   * @param needsCaKeys whether {@code latest} may stand only for an encrypted backup
   * @throws Failure.Usage if there is no such backup, or it is encrypted and there is no identity
   */
  public Path file(Hosts hosts, boolean needsCaKeys) throws InterruptedException {
    if (file.isEmpty()) {
      Backup backup = name.equals(LATEST) ? latest(hosts, needsCaKeys) : named(hosts);
      if (backup.record().encrypted().isPresent() && identity.isEmpty()) {
        throw BackupFile.needsIdentity(backup.reference());
      }
      file = Optional.of(fetch(hosts, backup));
      name = backup.reference();
    }
    return file.get();
  }

  /** Whether {@link #file} returned a temporary copy. */
  public boolean isDownloaded() {
    return download.isPresent();
  }

  private Backup named(Hosts hosts) throws InterruptedException {
    ListBackups.Listed listed = new ListBackups(hosts, clock).list(spec, home.etcdBackups());
    return ChooseBackup.named(listed.backups(), name)
        .orElseThrow(
            () -> notFound(name + " is neither a file nor a backup of this cluster", listed));
  }

  /** Fails if the bucket cannot be read, because an older backup must not be chosen silently. */
  private Backup latest(Hosts hosts, boolean needsCaKeys) throws InterruptedException {
    ListBackups lists = new ListBackups(hosts, clock);
    List<Backup> others = new ArrayList<>(ListBackups.here(home.etcdBackups()));
    others.addAll(ListBackups.inBucket(spec, clock).complete());
    ListBackups.Listed listed = lists.list(spec, others);
    EtcdView view = new ObserveEtcd(hosts).all(spec);
    if (listed.unreachable().size() > view.unreachable().size()) {
      throw notFound(
          "the latest backup is unknown, because a running master did not list its backups",
          listed);
    }
    Set<String> unfinished =
        view.facts().values().stream()
            .flatMap(master -> master.restore().stream())
            .filter(its -> its.isUnfinished() && its.step() != EtcdFacts.Restoring.Step.PREPARED)
            .flatMap(its -> its.snapshot().stream())
            .collect(Collectors.toSet());
    List<Backup> usable =
        listed.backups().stream()
            .filter(backup -> !needsCaKeys || backup.record().encrypted().isPresent())
            .toList();
    return ChooseBackup.latest(usable, unfinished, clock.instant())
        .orElseThrow(() ->
            notFound(
                needsCaKeys
                    ? "no master is left, and no encrypted backup of this cluster was found"
                    : "no backup of this cluster was found",
                listed));
  }

  private static Failure notFound(String what, ListBackups.Listed listed) {
    return new Failure.Usage(
        EtcdError.BACKUP_NOT_FOUND,
        what
            + listed.unreachable().stream()
                .map(failure -> "\n" + failure.getMessage())
                .collect(Collectors.joining()),
        Message.of(
            "Pass the path of a backup file, or a name that %s lists.", mainstay("etcd backups")));
  }

  private Path fetch(Hosts hosts, Backup backup) throws InterruptedException {
    try {
      return switch (backup.location()) {
        case LOCAL -> Path.of(backup.file());
        case MASTER -> {
          NodeSpec master = backup.host().flatMap(spec::node).orElseThrow();
          yield download(backup, (suffix, out) -> read(hosts, master, backup, suffix, out));
        }
        case BUCKET -> {
          try (Bucket bucket = new Bucket(spec.etcdBackup().bucket().orElseThrow(), clock)) {
            yield download(backup, (suffix, out) -> bucket.download(backup.name() + suffix, out));
          }
        }
      };
    } catch (IOException broken) {
      throw new Failure.Failed(
          GeneralError.LOCAL_IO,
          "cannot download the backup to " + home.directory() + ": " + FileErrors.reason(broken),
          FileErrors.WRITE_ADVICE);
    }
  }

  private Path download(Backup backup, BackupDownload.Reader reader)
      throws IOException, InterruptedException {
    close();
    BackupDownload started = new BackupDownload(home.directory().resolve("downloads"));
    download = Optional.of(started);
    return started.save(backup, reader);
  }

  private static void read(
      Hosts hosts, NodeSpec master, Backup backup, String suffix, OutputStream out)
      throws InterruptedException {
    List<String> arguments =
        List.of(backup.file() + suffix, suffix.isEmpty() ? "required" : "optional");
    new RemoteScripts(hosts)
        .stream(master, "reading a backup", "etcd/read-backup", arguments, out, DEADLINE);
  }

  @Override
  public void close() {
    download.ifPresent(BackupDownload::delete);
    download = Optional.empty();
  }
}
