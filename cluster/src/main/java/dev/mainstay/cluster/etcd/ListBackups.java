package dev.mainstay.cluster.etcd;

import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.engine.FanOut;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.storage.FileErrors;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.Output;
import dev.mainstay.ssh.RemoteCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;

/**
 * Lists the verified backups of a cluster, both in a directory on the control machine and on the
 * masters. Changes nothing and works without etcd.
 */
public final class ListBackups {
  private static final int WINDOW = 64;
  private static final Duration DEADLINE = Duration.ofSeconds(30);

  private final Hosts hosts;

  public ListBackups(Hosts hosts) {
    this.hosts = hosts;
  }

  /**
   * One backup.
   *
   * @param host the master that stores it; empty for the control machine
   */
  public record Backup(Optional<NodeName> host, String file, BackupRecord record) {}

  /** The backups, newest first, and the failures of the masters that could not be queried. */
  public record Listed(List<Backup> backups, List<Failure> unreachable) {
    public Listed {
      backups = List.copyOf(backups);
      unreachable = List.copyOf(unreachable);
    }
  }

  /**
   * What there is of {@code spec}'s cluster.
   *
   * @param folder where on this machine; it may be missing
   */
  public Listed list(ClusterSpec spec, Path folder) throws InterruptedException {
    List<Backup> backups = new ArrayList<>();
    List<Failure> unreachable = new ArrayList<>();
    Set<String> ids = new HashSet<>();
    for (Said said : FanOut.map(spec.masters(), WINDOW, this::on)) {
      said.clusterId().ifPresent(ids::add);
      backups.addAll(said.backups());
      said.failure().ifPresent(unreachable::add);
    }
    backups.addAll(here(folder));
    // a restore takes no other cluster's, also of one that had the same name before
    backups.removeIf(backup ->
        ids.isEmpty()
            ? !backup.record().cluster().equals(spec.name().value())
            : !ids.contains(backup.record().clusterId()));
    backups.sort(
        Comparator.comparing((Backup backup) -> backup.record().at())
            .thenComparing(Backup::file)
            .reversed());
    return new Listed(backups, unreachable);
  }

  private static List<Backup> here(Path folder) {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try {
      return BackupFolder.list(folder).stream()
          .map(one -> new Backup(Optional.empty(), one.file().toString(), one.record()))
          .toList();
    } catch (IOException unreadable) {
      throw new Failure.Failed(
          GeneralError.LOCAL_IO,
          folder + " cannot be read: " + FileErrors.reason(unreadable),
          "Check the permissions of the directory.");
    }
  }

  /** The response of one master. */
  record Said(Optional<String> clusterId, List<Backup> backups, Optional<Failure> failure) {}

  private Said on(NodeSpec master) {
    try {
      Output output =
          hosts
              .login(master)
              .run(RemoteCommand.of(Scripts.script("etcd/backups")).within(DEADLINE));
      if (!output.isSuccess()) {
        throw RemoteScripts.failure(master, "listing etcd backups", output);
      }
      return parse(master.name(), output.stdout());
    } catch (Failure lost) {
      return new Said(Optional.empty(), List.of(), Optional.of(lost));
    } catch (InterruptedException interrupted) {
      throw new CancellationException();
    }
  }

  /** What {@code master} printed; a description that is torn makes no backup. */
  static Said parse(NodeName master, String printed) {
    List<Backup> backups =
        printed
            .lines()
            .map(line -> line.split("\t", 2))
            .filter(parts -> parts.length == 2)
            .flatMap(parts ->
                BackupRecord.parse(parts[1]).stream()
                    .map(record -> new Backup(Optional.of(master), parts[0], record)))
            .toList();
    return new Said(
        printed.lines().findFirst().filter(line -> !line.isEmpty() && !line.contains("\t")),
        backups,
        Optional.empty());
  }
}
