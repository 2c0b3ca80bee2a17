package dev.mainstay.cluster.etcd;

import dev.mainstay.controller.api.GoJson;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * Describes a verified etcd snapshot. It is stored next to the snapshot as {@code NAME.json}, and
 * only verified snapshots have one.
 *
 * @param clusterId Mainstay's id of the cluster, which a restore does not change
 * @param etcdCluster etcd's cluster ID in hexadecimal, which a restore changes
 * @param from the short name of the master that it was taken from
 * @param role the role of that master: {@code follower}, {@code leader}, or {@code alone} without a
 *     quorum
 * @param etcd the etcd version
 * @param compacted the revision before which history was compacted away; -1 for none
 * @param hash the hash of all keys and values at {@code revision}, as {@code etcdctl endpoint
 *     hashkv} reports it
 * @param keys how many keys there are at {@code revision}
 * @param members how many running members had that hash at that revision
 * @param size the size of the snapshot in bytes; this and {@code sha256} refer to the unencrypted
 *     snapshot
 * @param encrypted the encryption details, if it is encrypted
 * @param encryptionConfig the SHA-256 of the configuration that the Secrets in the snapshot are
 *     encrypted with; the backup's {@code .pki} file contains it
 */
public record BackupRecord(
    String cluster,
    String clusterId,
    String etcdCluster,
    String from,
    String role,
    Instant at,
    String etcd,
    long revision,
    long compacted,
    long hash,
    long keys,
    int members,
    long size,
    String sha256,
    Optional<Encrypted> encrypted,
    Optional<String> encryptionConfig) {
  private static final ObjectMapper JSON =
      JsonMapper.builder().enable(SerializationFeature.INDENT_OUTPUT).build();
  private static final int FORMAT = 1;

  /**
   * The recipients and the digest of an encrypted backup.
   *
   * @param sha256 of the encrypted file
   */
  public record Encrypted(List<String> recipients, String sha256) {
    public Encrypted {
      recipients = List.copyOf(recipients);
    }
  }

  /** Whether the snapshot is from before the adoption of its cluster, which had no ID then. */
  public boolean precedesAdoption() {
    return clusterId.isEmpty();
  }

  BackupRecord with(Encrypted sealed) {
    return new BackupRecord(
        cluster,
        clusterId,
        etcdCluster,
        from,
        role,
        at,
        etcd,
        revision,
        compacted,
        hash,
        keys,
        members,
        size,
        sha256,
        Optional.of(sealed),
        encryptionConfig);
  }

  /** As JSON shows it; the file beside the backup has the same. */
  public Map<String, Object> document() {
    Map<String, Object> document = new LinkedHashMap<>();
    document.put("format", FORMAT);
    document.putAll(JSON.convertValue(this, new TypeReference<Map<String, Object>>() {}));
    document.values().removeIf(Objects::isNull);
    return document;
  }

  public String text() {
    return JSON.writeValueAsString(document()) + "\n";
  }

  /** Reads {@code text}; empty if it is truncated, or has a later format. */
  static Optional<BackupRecord> parse(String text) {
    record Head(int format, String at, String sha256) {}
    return GoJson.tryRead(text, Head.class)
        .filter(head -> head.format() == FORMAT && !head.at().isEmpty() && !head.sha256().isEmpty())
        .flatMap(_ -> GoJson.tryRead(text, BackupRecord.class));
  }
}
