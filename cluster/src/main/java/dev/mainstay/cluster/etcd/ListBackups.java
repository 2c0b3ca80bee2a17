package dev.mainstay.cluster.etcd;

import dev.mainstay.cluster.etcd.bucket.Bucket;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.FanOut;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Worded;
import dev.mainstay.model.storage.FileErrors;
import dev.mainstay.ssh.Hosts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Lists the verified backups of a cluster, in a directory on the control machine, on the masters
 * and in the bucket. Changes nothing and works without etcd.
 */
public record ListBackups(Hosts hosts, Clock clock) {
  private static final int BUCKET_WINDOW = 16;
  private static final Duration DEADLINE = Duration.ofSeconds(30);

  /** Where a backup is stored. */
  public enum Location implements Worded {
    LOCAL,
    MASTER,
    BUCKET
  }

  /**
   * One backup.
   *
   * @param host the master that stores it; empty in the other locations
   * @param file its path, or its URL in the bucket
   */
  public record Backup(
      Optional<NodeName> host, String file, BackupRecord record, Location location) {
    /** A backup on a master, or without a host on the control machine. */
    public Backup(Optional<NodeName> host, String file, BackupRecord record) {
      this(host, file, record, host.isPresent() ? Location.MASTER : Location.LOCAL);
    }

    /**
     * The short name that {@code etcd restore} accepts. It includes the directory for the snapshots
     * from before a change, whose files all have the same name.
     */
    public String name() {
      int start = Math.max(file.lastIndexOf('/'), file.lastIndexOf(File.separatorChar)) + 1;
      return location == Location.MASTER && file.endsWith("/before.db")
          ? file.substring(file.lastIndexOf('/', start - 2) + 1)
          : file.substring(start);
    }

    /** Identifies the backup even if another one has the same name. */
    public String reference() {
      return host.map(master -> master + ":" + file).orElse(file);
    }
  }

  /**
   * The backups, newest first, and the failures of the masters and the bucket that could not be
   * queried.
   */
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
    List<Backup> local = here(folder);
    try {
      return list(
          spec, Stream.concat(local.stream(), inBucket(spec, clock).complete().stream()).toList());
    } catch (Failure unreadable) {
      Listed rest = list(spec, local);
      return new Listed(
          rest.backups(),
          Stream.concat(rest.unreachable().stream(), Stream.of(unreadable)).toList());
    }
  }

  /** Those of the masters' backups and of {@code others} that belong to the cluster. */
  public Listed list(ClusterSpec spec, List<Backup> others) throws InterruptedException {
    List<Backup> backups = new ArrayList<>();
    List<Failure> unreachable = new ArrayList<>();
    Set<String> ids = new HashSet<>();
    for (Said said : FanOut.map(spec.masters(), this::on)) {
      said.clusterId().ifPresent(ids::add);
      backups.addAll(said.backups());
      said.failure().ifPresent(unreachable::add);
    }
    backups.addAll(others);
    // a restore takes no other cluster's, also of one that had the same name before
    backups.removeIf(backup ->
        !(backup.location() == Location.MASTER && backup.record().precedesAdoption())
            && (ids.isEmpty()
                ? !backup.record().cluster().equals(spec.name().value())
                : !ids.contains(backup.record().clusterId())));
    backups.sort(
        Comparator.comparing((Backup backup) -> backup.record().at())
            .thenComparing(Backup::file)
            .reversed());
    return new Listed(backups, unreachable);
  }

  /**
   * The content of the bucket.
   *
   * @param damaged the names of backups that have lost a file or a readable record. They were once
   *     complete, because the record is written last and deleted first.
   */
  record InBucket(List<Backup> complete, List<String> damaged) {}

  /**
   * The backups in the bucket of all clusters with this name; empty without a bucket.
   *
   * @throws Failure if the bucket or its credentials cannot be read
   */
  static InBucket inBucket(ClusterSpec spec, Clock clock) throws InterruptedException {
    if (spec.etcdBackup().bucket().isEmpty()) {
      return new InBucket(List.of(), List.of());
    }
    try (Bucket bucket = new Bucket(spec.etcdBackup().bucket().get(), clock)) {
      return inBucket(bucket, bucket.list(spec.name() + "-"));
    }
  }

  /** Sorts the objects of {@code listing} into backups. */
  static InBucket inBucket(Bucket bucket, List<String> listing) throws InterruptedException {
    Set<String> names = Set.copyOf(listing);
    List<String> recorded =
        names.stream()
            .filter(name -> name.matches("[\\w.-]+\\.db\\.age\\.json"))
            .map(name -> name.replaceFirst("\\.json$", ""))
            .sorted()
            .toList();
    // A record is missing if a master has pruned its backup since the listing.
    List<Map.Entry<String, String>> records =
        FanOut.map(
                recorded,
                BUCKET_WINDOW,
                name -> bucket.read(name + ".json").map(text -> Map.entry(name, text)))
            .stream()
            .flatMap(Optional::stream)
            .toList();
    List<Backup> complete = new ArrayList<>();
    List<String> damaged = new ArrayList<>();
    for (Map.Entry<String, String> read : records) {
      String name = read.getKey();
      Optional<BackupRecord> record = BackupRecord.parse(read.getValue());
      if (record.isPresent() && names.containsAll(List.of(name, name + ".pki"))) {
        complete.add(new Backup(Optional.empty(), bucket.url(name), record.get(), Location.BUCKET));
      } else {
        damaged.add(name);
      }
    }
    return new InBucket(complete, damaged);
  }

  /** The backups in a local directory, newest first. */
  public static List<Backup> here(Path folder) {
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

  private Said on(NodeSpec master) throws InterruptedException {
    try {
      String output =
          new RemoteScripts(hosts)
              .read(master, "listing etcd backups", "etcd/backups", List.of(), DEADLINE);
      return parse(master.name(), output);
    } catch (Failure lost) {
      return new Said(Optional.empty(), List.of(), Optional.of(lost));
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
