package dev.mainstay.cluster.etcd;

import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Output;
import dev.mainstay.ssh.Stdin;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;

/**
 * Copies the etcd backups of a master that leaves to one that stays. They are streamed through the
 * control machine, because the masters cannot log in to each other.
 */
public record HandOverBackups(RemoteScripts remote, NodeSpec from, NodeSpec to) {
  private static final Duration DEADLINE = Duration.ofHours(2);

  /** Leaves out the backups that {@code to} has, so it can be repeated. */
  public void run(Progress progress) throws InterruptedException {
    Set<String> present =
        list(to).stream().map(HandOverBackups::digest).collect(Collectors.toSet());
    for (ListBackups.Backup backup : list(from)) {
      if (!present.contains(digest(backup))) {
        progress.at("copying the etcd backup " + backup.name());
        copy(backup, progress);
      }
    }
  }

  private List<ListBackups.Backup> list(NodeSpec master) throws InterruptedException {
    return ListBackups.parse(
            master.name(),
            remote.read(master, "listing etcd backups", "etcd/backups", List.of(), DEADLINE))
        .backups();
  }

  private static String digest(ListBackups.Backup backup) {
    BackupRecord record = backup.record();
    return record.encrypted().map(BackupRecord.Encrypted::sha256).orElse(record.sha256());
  }

  /** The metadata comes last, because it makes the other files a backup. */
  private void copy(ListBackups.Backup backup, Progress progress) throws InterruptedException {
    // Snapshots from before a change have the same name on each master.
    String name =
        backup.name().contains("/")
            ? from.name() + "-" + backup.name().replace('/', '-')
            : backup.name();
    if (!copy(backup.file(), name, backup.record().size(), digest(backup))) {
      progress.warn("the etcd backup " + backup.reference() + " is damaged, and was not copied");
      return;
    }
    copy(backup.file() + ".pki", name + ".pki", 0, "");
    receive(name + ".json", 0, "", Stdin.of(backup.record().text()));
  }

  /** False if the file does not have the {@code digest}. */
  private boolean copy(String path, String name, long size, String digest)
      throws InterruptedException {
    AtomicReference<Optional<Failure>> unread =
        new AtomicReference<>(
            Optional.of(
                RemoteScripts.failure(
                    from, "reading " + path, new Output(1, "", "it was cut off"))));
    boolean isIntact =
        receive(
            name,
            size,
            digest,
            out -> {
              try {
                remote.stream(
                    from,
                    "reading " + path,
                    "etcd/read-backup",
                    List.of(path, "optional"),
                    out,
                    DEADLINE);
                unread.set(Optional.empty());
              } catch (Failure failure) {
                unread.set(Optional.of(failure));
              } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
              }
            });
    Failure.throwIfPresent(Objects.requireNonNull(unread.get()));
    return isIntact;
  }

  private boolean receive(String name, long size, String digest, Stdin content)
      throws InterruptedException {
    return !remote
        .run(
            to,
            "storing the etcd backups of " + from.name(),
            "etcd/receive-backup",
            List.of(name, String.valueOf(size), digest),
            content,
            DEADLINE)
        .contains("damaged");
  }
}
