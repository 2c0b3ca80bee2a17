package dev.mainstay.controller.volumes;

import dev.mainstay.controller.api.Json;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * A snapshot in the restic repository of a claim. restic also leaves snapshots of failed backups,
 * so only one with the tag {@code kind} counts. The tags are a stored format.
 *
 * @param original its ID before it was tagged
 * @param tags the values of its {@code KEY=VALUE} tags
 */
public record Snapshot(
    String id, String original, Instant time, long bytes, String path, Map<String, String> tags) {
  public static final String KIND = "kind";

  /** restic adds this tag, without a value, when it removes unreadable parts from a snapshot. */
  public static final String DAMAGED = "repaired";

  /**
   * Identifies the cluster that made it. A cluster that is created from an etcd backup has another
   * value. Version 0.3.0 did not record it.
   */
  public static final String CLUSTER = "cluster";

  /**
   * Identifies the data. It stays the same through moves and restores, but not if a volume starts
   * empty.
   */
  public static final String SERIES = "series";

  public static final String CLAIM_UID = "uid";

  /** The directory of the volume. {@link #path} may be that of a local copy. */
  public static final String DIRECTORY = "directory";

  /** The {@link Replica#database} of its claim. Version 0.3.0 did not record it. */
  public static final String DATABASE = "database";

  /** The role that the replica had. Only the claim with its main data has this tag. */
  public static final String ROLE = "role";

  public static final String PRIMARY = "primary";
  public static final String STANDBY = "standby";
  public static final String NODE = "node";
  public static final String CAPACITY = "capacity";
  public static final String STORAGE_CLASS = "class";
  public static final String ACCESS_MODES = "modes";
  public static final String RECLAIM_POLICY = "reclaim";

  /** Reads the output of {@code restic snapshots --json}, and sorts it from old to new. */
  public static List<Snapshot> parse(String json) {
    return Json.read(json, JsonNode.class)
        .valueStream()
        .map(one ->
            new Snapshot(
                one.path("id").asString(""),
                one.path("original").asString(""),
                Instant.parse(one.path("time").asString("")),
                one.at("/summary/total_bytes_processed").asLong(0),
                one.at("/paths/0").asString(""),
                one.path("tags")
                    .valueStream()
                    .map(tag -> tag.asString("").split("=", 2))
                    .collect(
                        Collectors.toMap(
                            parts -> parts[0],
                            parts -> parts.length == 2 ? parts[1] : "",
                            (first, _) -> first))))
        .sorted(Comparator.comparing(Snapshot::time))
        .toList();
  }

  /** Empty if it is not set. */
  public String tag(String key) {
    return tags.getOrDefault(key, "");
  }

  public boolean hasSame(String key, Snapshot other) {
    return tag(key).equals(other.tag(key));
  }

  /** Empty if the snapshot is incomplete or damaged. */
  public Optional<Backup> backup() {
    return kind()
        .filter(_ -> !tags.containsKey(DAMAGED))
        .map(kind -> new Backup(id, time.getEpochSecond(), bytes, kind));
  }

  /** The reclaim policy that its PersistentVolume had. Version 0.3.0 did not record it. */
  public Optional<String> reclaimPolicy() {
    return Optional.of(tag(RECLAIM_POLICY)).filter(List.of("Retain", "Delete")::contains);
  }

  /** Empty if the snapshot was never completed. A damaged one keeps its kind. */
  Optional<Backup.Kind> kind() {
    return Stream.of(Backup.Kind.values())
        .filter(kind -> kind.word().equals(tag(KIND)))
        .findFirst();
  }
}
