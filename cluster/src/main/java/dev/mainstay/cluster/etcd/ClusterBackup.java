package dev.mainstay.cluster.etcd;

import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.storage.FileErrors;
import dev.mainstay.ssh.Secret;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * An etcd backup together with the cluster's CA keys ({@code FILE.pki}). This is enough to rebuild
 * a cluster that has lost all its masters.
 */
public final class ClusterBackup {
  /** What the ids of restores begin with by which a cluster was made anew. */
  public static final String REBUILD = "rebuild-";

  private static final String KEYS = "/etc/kubernetes/pki/";
  private static final String MANIFESTS = "/etc/kubernetes/manifests/";

  private final BackupRecord record;
  private final EtcdSteps.Snapshot snapshot;
  private final List<String> files;

  private ClusterBackup(BackupRecord record, EtcdSteps.Snapshot snapshot, List<String> files) {
    this.record = record;
    this.snapshot = snapshot;
    this.files = List.copyOf(files);
  }

  /**
   * Opens {@code path}; every byte of it is looked at.
   *
   * @param identity the file of age's identities
   * @throws Failure.Refused if it is no verified backup, or has no keys beside it
   */
  public static ClusterBackup open(Path path, Optional<Path> identity) {
    BackupFile file = BackupFile.open(path, identity);
    Path keys = BackupFile.keysOf(path);
    if (!Files.isRegularFile(keys)) {
      throw new Failure.Refused(
          EtcdError.BACKUP_KEYS_MISSING,
          "no master is left, so the restore needs the cluster's CA keys, but "
              + keys
              + " is missing",
          "Nothing was changed. Copy that file from the backup's original directory. Only"
              + " encrypted backups (`.age`) include the keys.");
    }
    BackupRecord record =
        file.record()
            .orElseThrow(() ->
                new Failure.Refused(
                    EtcdError.BACKUP_RECORD_MISSING,
                    "the backup's metadata file is missing, and no master is left to verify the"
                        + " backup",
                    "Nothing was changed. Copy the metadata file to %s."
                        .formatted(BackupFile.recordOf(path))));
    BackupFile.Checked checked = file.verified();
    List<String> files = read(keys, file.identities(), record);
    return new ClusterBackup(
        record,
        new EtcdSteps.Snapshot(VerifyBackup.stream(file), checked, record.clusterId()),
        files);
  }

  /**
   * What lies in {@code keys}, beside the backup of which {@code record} is.
   *
   * @throws Failure.Refused if it cannot be read, or is another cluster's
   */
  static List<String> read(Path keys, List<Secret> identities, BackupRecord record) {
    List<String> lines;
    try (InputStream in = AgeEncryption.decrypting(Files.newInputStream(keys), identities)) {
      lines = new String(in.readAllBytes(), StandardCharsets.US_ASCII).lines().toList();
    } catch (IOException | Failure broken) {
      throw new Failure.Refused(
          EtcdError.BACKUP_KEYS_INVALID,
          keys + " cannot be read: " + FileErrors.reason(broken),
          "Check that this file was created together with the backup. Mainstay needs the keys in"
              + " this file to rebuild a cluster that has lost all its masters.");
    }
    if (!lines.contains("cluster " + record.clusterId())) {
      throw new Failure.Refused(
          EtcdError.BACKUP_KEYS_INVALID,
          keys + " contains the keys of a different cluster than the backup",
          "Use the `.pki` file that was created with this backup.");
    }
    return lines;
  }

  public String cluster() {
    return record.cluster();
  }

  public String clusterId() {
    return record.clusterId();
  }

  public Instant at() {
    return record.at();
  }

  /** The manifests of its control plane, by their component. */
  public Map<String, String> manifests() {
    Map<String, String> manifests = new HashMap<>();
    for (String line : files) {
      String[] words = line.split(" ", -1);
      if (words.length == 3 && words[1].startsWith(MANIFESTS)) {
        manifests.put(
            words[1].substring(MANIFESTS.length()).replace(".yaml", ""),
            new String(Base64.getDecoder().decode(words[2]), StandardCharsets.UTF_8));
      }
    }
    return manifests;
  }

  /** The keys, {@code MODE PATH BASE64} a line. */
  public Secret keys() {
    return Secret.of(
        files.stream()
            .filter(line -> line.contains(" " + KEYS))
            .map(line -> line + "\n")
            .collect(Collectors.joining()));
  }

  /**
   * Sends the data to {@code master}, which begins a cluster with it. {@code id} names it there.
   */
  public void sendTo(NodeSpec master, String id, ClusterSpec spec, RemoteScripts remote)
      throws InterruptedException {
    KubernetesName name = spec.kubernetesName(master);
    EtcdSteps.prepare(
        remote,
        snapshot,
        new EtcdAction.Prepare(
            master,
            id,
            name.value(),
            "%s=https://%s:2380".formatted(name, spec.dnsName(master)),
            // nobody knows what workers have seen: more than any restore before
            System.currentTimeMillis() * 1000));
  }
}
