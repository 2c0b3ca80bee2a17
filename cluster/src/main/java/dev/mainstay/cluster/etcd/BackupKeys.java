package dev.mainstay.cluster.etcd;

import dev.mainstay.cluster.etcd.members.EtcdError;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.model.Failure;
import dev.mainstay.model.components.EncryptionFile;
import dev.mainstay.model.storage.FileErrors;
import dev.mainstay.ssh.Secret;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The content of a backup's {@code .pki} file, all of which is secret: the line {@code cluster ID},
 * and a line {@code MODE PATH BASE64} for each file of the master. It has the encryption keys for
 * Secrets if the cluster has any. It has the CA keys and the line {@code domain NAME} only if the
 * backup is encrypted.
 */
public final class BackupKeys {
  private static final String PKI = "/etc/kubernetes/pki/";

  private static final String MANIFESTS = "/etc/kubernetes/manifests/";

  /** The line of each file, by its path. */
  private final Map<String, String> lines = new TreeMap<>();

  private final List<String> header;
  private final Optional<String> domain;

  BackupKeys(String text) {
    header = text.lines().limit(1).toList();
    domain =
        text.lines()
            .filter(line -> line.startsWith("domain "))
            .map(line -> line.substring("domain ".length()))
            .findFirst();
    for (String line : text.lines().toList()) {
      String[] words = line.split(" ", -1);
      if (words.length == 3) {
        // the first line for a path is the one that was read together with the snapshot
        lines.putIfAbsent(words[1], line);
      }
    }
  }

  /**
   * Reads the keys that belong to {@code file}.
   *
   * @throws Failure.Refused if they cannot be read, or belong to another backup or cluster
   */
  static BackupKeys of(BackupFile file, String clusterId) {
    Path path = BackupFile.keysOf(file.path());
    BackupKeys keys;
    try (InputStream raw = Files.newInputStream(path);
        InputStream in =
            file.encrypted() ? AgeEncryption.decrypting(raw, file.identities()) : raw) {
      keys = new BackupKeys(new String(in.readAllBytes(), StandardCharsets.US_ASCII));
    } catch (IOException | Failure broken) {
      throw new Failure.Refused(
          EtcdError.BACKUP_KEYS_INVALID,
          path + " cannot be read: " + FileErrors.reason(broken),
          "Check that this file was created together with the backup. Mainstay needs the keys in"
              + " this file to rebuild a cluster that has lost all its masters, and to restore"
              + " encrypted Secrets.");
    }
    if (!keys.header.contains("cluster " + clusterId)) {
      throw invalid(path + " contains keys that do not belong to the backed-up cluster");
    }
    if (!file.record().map(keys::decryptSecretsOf).orElse(true)) {
      throw invalid(
          path + " does not contain the keys that the backup's Secrets are encrypted with");
    }
    return keys;
  }

  private static Failure invalid(String what) {
    return new Failure.Refused(
        EtcdError.BACKUP_KEYS_INVALID,
        what,
        "Use the `.pki` file that was created with this backup.");
  }

  /**
   * The encryption configuration that a restore of {@code file} must install; empty if the Secrets
   * in it are not encrypted.
   *
   * @throws Failure.Refused if the backup needs one, and it is missing
   */
  public static Optional<Secret> encryptionConfigOf(BackupFile file, String clusterId) {
    Path path = BackupFile.keysOf(file.path());
    boolean isNeeded =
        file.record()
            .map(record -> record.encryptionConfig().isPresent())
            .orElseGet(() -> Files.exists(path));
    if (isNeeded && !Files.exists(path)) {
      throw new Failure.Refused(
          EtcdError.BACKUP_KEYS_MISSING,
          "the Secrets in the backup are encrypted, but the file with their keys is missing: "
              + path,
          "Nothing was changed. Copy that file from the backup's original directory.");
    }
    return isNeeded ? of(file, clusterId).encryptionConfig() : Optional.empty();
  }

  /** Whether these keys include the encryption configuration that {@code record} requires. */
  boolean decryptSecretsOf(BackupRecord record) {
    return record.encryptionConfig().isEmpty()
        || record
            .encryptionConfig()
            .equals(encryptionConfig().map(config -> HostFile.sha256(config.reveal())));
  }

  /** The content of the cluster's CA certificate file. */
  Optional<String> caCertificate() {
    return Optional.ofNullable(lines.get(PKI + "ca.crt"))
        .map(line -> new String(content(line), StandardCharsets.UTF_8));
  }

  Optional<String> domain() {
    return domain;
  }

  boolean hasAuthorities() {
    return lines.containsKey(PKI + "ca.key");
  }

  Optional<Secret> encryptionConfig() {
    return Optional.ofNullable(lines.get(EncryptionFile.PATH))
        .map(line -> new Secret(content(line)));
  }

  /** The manifests of the control plane, by component. */
  Map<String, String> manifests() {
    return lines.entrySet().stream()
        .filter(file -> file.getKey().startsWith(MANIFESTS))
        .collect(
            Collectors.toMap(
                file -> file.getKey().substring(MANIFESTS.length()).replace(".yaml", ""),
                file -> new String(content(file.getValue()), StandardCharsets.UTF_8)));
  }

  /** The lines of the files in /etc/kubernetes/pki. */
  Secret pki() {
    return Secret.of(
        lines.entrySet().stream()
            .filter(file -> file.getKey().startsWith(PKI))
            .map(file -> file.getValue() + "\n")
            .collect(Collectors.joining()));
  }

  private static byte[] content(String line) {
    return Base64.getDecoder().decode(line.substring(line.lastIndexOf(' ') + 1));
  }
}
