package dev.mainstay.cluster.etcd;

import dev.mainstay.cluster.etcd.members.EtcdError;
import dev.mainstay.cluster.etcd.members.EtcdView;
import dev.mainstay.cluster.etcd.members.ObserveEtcd;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.Output;
import dev.mainstay.ssh.Stdin;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Verifies a backup by reading the whole file and restoring it into a temporary directory on a
 * master.
 */
public record VerifyBackup(Hosts hosts) {
  private static final Duration DEADLINE = Duration.ofHours(2);
  // what a master says that is not fit to verify anything just now
  private static final int NOT_HERE = 75;

  /**
   * The result of a verification.
   *
   * @param proven the checks that passed, one sentence each
   * @param open the checks that could not be made, with the reason, one sentence each
   */
  public record Proof(
      Path file, Optional<BackupRecord> record, List<String> proven, List<String> open) {
    public Proof {
      proven = List.copyOf(proven);
      open = List.copyOf(open);
    }
  }

  /**
   * The content of a snapshot after a test restore.
   *
   * @param on the master that restored it
   * @param clusters the cluster IDs found in the snapshot; empty if it has none
   */
  public record Restored(
      NodeSpec on, long revision, long compacted, long hash, long keys, List<String> clusters) {
    public Restored {
      clusters = List.copyOf(clusters);
    }
  }

  /**
   * Verifies {@code path}.
   *
   * @param identity the file of age's identities
   * @throws Failure.Failed if it is not a whole, recorded snapshot of this cluster
   */
  public Proof verify(ClusterSpec spec, Path path, Optional<Path> identity)
      throws InterruptedException {
    BackupFile file = BackupFile.open(path, identity);
    List<String> proven = new ArrayList<>();
    List<String> open = new ArrayList<>();
    BackupFile.Checked checked = file.check();
    if (file.encrypted()) {
      proven.add("the backup can be decrypted with this identity");
    }
    proven.add("all %d bytes are present and match the etcd checksum".formatted(checked.size()));
    if (file.record().isPresent()) {
      BackupRecord record = file.record().get();
      proven.add(
          "the SHA-256 matches the metadata file; at backup time (%s), the snapshot was compared with %d running"
                  .formatted(record.at(), record.members())
              + (record.members() == 1 ? " member" : " members"));
    } else {
      open.add(
          "the metadata file %s is missing, so Mainstay cannot tell whether the snapshot was verified at backup time"
              .formatted(BackupFile.recordOf(path)));
    }
    file.record().ifPresent(record -> checkKeys(file, record, proven, open));
    EtcdView view = new ObserveEtcd(hosts).all(spec);
    Optional<Restored> restored = restore(view, file, checked);
    if (restored.isEmpty()) {
      open.add("no master is reachable for a test restore");
      return new Proof(path, file.record(), proven, open);
    }
    Restored seen = restored.get();
    proven.add(
        "a test restore on %s succeeded: revision %d, %d keys, hash %d"
            .formatted(seen.on().name(), seen.revision(), seen.keys(), seen.hash()));
    file.record().ifPresent(record -> compare(file, record, seen, proven));
    if (seen.clusters().isEmpty()) {
      open.add("the snapshot does not contain a cluster ID");
    } else if (seen.clusters().contains(view.clusterId())) {
      proven.add("the snapshot belongs to this cluster (ID %s)".formatted(view.clusterId()));
    } else {
      throw new Failure.Failed(
          EtcdError.BACKUP_OF_OTHER_CLUSTER,
          "%s is a snapshot of another cluster (id %s, not %s)"
              .formatted(path, String.join(", ", seen.clusters()), view.clusterId()),
          "Pass the cluster file of that cluster with `-f`.");
    }
    return new Proof(path, file.record(), proven, open);
  }

  private static void checkKeys(
      BackupFile file, BackupRecord record, List<String> proven, List<String> open) {
    try {
      if (BackupKeys.encryptionConfigOf(file, record.clusterId()).isPresent()) {
        proven.add("the keys that the Secrets are encrypted with are included");
      }
      if (file.encrypted()
          && Files.isRegularFile(BackupFile.keysOf(file.path()))
          && BackupKeys.of(file, record.clusterId()).hasAuthorities()) {
        proven.add(
            "the cluster's CA keys are included, so you can rebuild the cluster from this backup"
                + " even if all masters are lost");
      }
    } catch (Failure.Refused unusable) {
      open.add(String.valueOf(unusable.getMessage()));
    }
  }

  private static void compare(
      BackupFile file, BackupRecord record, Restored seen, List<String> proven) {
    if (record.revision() != seen.revision()
        || record.hash() != seen.hash()
        || record.compacted() != seen.compacted()
        || record.keys() != seen.keys()) {
      throw new Failure.Failed(
          EtcdError.BACKUP_DAMAGED,
          "%s is not a usable backup: a test restore has %s, but its metadata file specifies %s"
              .formatted(
                  file.path(),
                  describe(seen.revision(), seen.compacted(), seen.hash(), seen.keys()),
                  describe(record.revision(), record.compacted(), record.hash(), record.keys())),
          "Do not rely on this file. Use another backup, or take a new one.");
    }
    proven.add("the revision, the hash and the number of keys match the metadata file");
  }

  private static String describe(long revision, long compacted, long hash, long keys) {
    return "revision %d (compacted up to %d), hash %d and %d keys"
        .formatted(revision, compacted, hash, keys);
  }

  /**
   * Restores it on one of the masters; empty where none can be reached.
   *
   * @throws Failure.Failed if it cannot be restored
   */
  public Optional<Restored> restore(EtcdView view, BackupFile file, BackupFile.Checked checked)
      throws InterruptedException {
    Optional<Failure> cannot = Optional.empty();
    for (NodeSpec master : candidates(view)) {
      Output output;
      try {
        output =
            new RemoteScripts(hosts)
                .tryRun(
                    master,
                    "etcd/verify",
                    List.of(String.valueOf(checked.size())),
                    stream(file),
                    DEADLINE);
      } catch (Failure.Unreachable lost) {
        cannot = Optional.of(lost);
        continue;
      }
      if (!output.isSuccess()) {
        Failure failure =
            new Failure.Failed(
                EtcdError.TEST_RESTORE_FAILED,
                "%s could not be verified: the test restore on %s failed: %s"
                    .formatted(file.path(), master.name(), RemoteScripts.message(output, 3)),
                "If the snapshot is damaged, use another backup or take a new one.");
        if (output.exit() != NOT_HERE) {
          throw failure;
        }
        cannot = Optional.of(failure);
        continue;
      }
      try {
        JsonNode said = JsonMapper.shared().readTree(output.stdout());
        if (!said.path("sha256").asString("").equals(checked.sha256())) {
          throw new Failure.Failed(
              EtcdError.SNAPSHOT_TRANSFER_FAILED,
              master.name()
                  + ": the snapshot was corrupted in transfer (the copy on the master has a"
                  + " different SHA-256)",
              "Run the same command again.");
        }
        String clusters = said.path("clusters").asString("");
        return Optional.of(
            new Restored(
                master,
                said.path("revision").asLong(),
                said.path("compacted").asLong(),
                said.path("hash").asLong(),
                said.path("keys").asLong(),
                clusters.isBlank() ? List.of() : List.of(clusters.split(" ", -1))));
      } catch (JacksonException torn) {
        throw new Failure.Failed(
            EtcdError.SNAPSHOT_TRANSFER_FAILED,
            master.name() + " returned an unexpected response: " + output.tail(2),
            "Run the same command again.");
      }
    }
    Failure.throwIfPresent(cannot);
    return Optional.empty();
  }

  /** The masters, those first whose etcd is well: a restored member is served by its program. */
  private static Set<NodeSpec> candidates(EtcdView view) {
    Set<NodeSpec> candidates = new LinkedHashSet<>(view.sources());
    view.reachable().stream()
        .filter(master -> view.hostMatches(master, one -> one.stage().compareTo(Stage.JOINED) >= 0))
        .forEach(candidates::add);
    return candidates;
  }

  public static Stdin stream(BackupFile file) {
    return out -> {
      try (InputStream in = file.snapshot()) {
        in.transferTo(out);
      } catch (Failure undecryptable) {
        throw new IOException(undecryptable.getMessage(), undecryptable);
      }
    };
  }
}
