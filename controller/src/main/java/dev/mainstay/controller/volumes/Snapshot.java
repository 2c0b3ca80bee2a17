package dev.mainstay.controller.volumes;

import dev.mainstay.controller.api.Json;
import java.nio.charset.StandardCharsets;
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
  static final String KIND = "kind";

  /**
   * Identifies the data. It stays the same through moves and restores, but not if a volume starts
   * empty.
   */
  public static final String SERIES = "series";

  public static final String CLAIM_UID = "uid";
  public static final String NODE = "node";
  public static final String CAPACITY = "capacity";
  public static final String STORAGE_CLASS = "class";
  public static final String ACCESS_MODES = "modes";

  /** Reads the output of {@code restic snapshots --json}, and sorts it from old to new. */
  public static List<Snapshot> parse(String json) {
    return Json.read(json.getBytes(StandardCharsets.UTF_8), JsonNode.class)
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
                    .filter(parts -> parts.length == 2)
                    .collect(
                        Collectors.toMap(
                            parts -> parts[0], parts -> parts[1], (first, _) -> first))))
        .sorted(Comparator.comparing(Snapshot::time))
        .toList();
  }

  /** Empty if it is not set. */
  public String tag(String key) {
    return tags.getOrDefault(key, "");
  }

  /** Empty if the snapshot is incomplete. */
  public Optional<Backup> backup() {
    return Stream.of(Backup.Kind.values())
        .filter(kind -> kind.word().equals(tag(KIND)))
        .findFirst()
        .map(kind -> new Backup(id, time.getEpochSecond(), bytes, kind));
  }

  /**
   * The snapshots that this new backup makes obsolete. It displaces only backups of the same claim
   * and the same data, so a volume that has started empty never displaces a good backup. The newest
   * backup that is not live always stays.
   */
  List<Snapshot> displaced(List<Snapshot> all, int keep) {
    List<Snapshot> others =
        all.reversed().stream()
            .filter(one -> !one.id.equals(id) && one.tag(CLAIM_UID).equals(tag(CLAIM_UID)))
            .toList();
    List<Snapshot> earlier =
        others.stream()
            .filter(one -> one.backup().isPresent() && one.tag(SERIES).equals(tag(SERIES)))
            .toList();
    Snapshot reliable =
        Stream.concat(Stream.of(this), earlier.stream())
            .filter(one -> !one.tag(KIND).equals(Backup.Kind.LIVE.word()))
            .findFirst()
            .orElse(this);
    return Stream.concat(
            others.stream().filter(one -> one.backup().isEmpty()),
            earlier.stream().skip(keep - 1L).filter(one -> !one.equals(reliable)))
        .toList();
  }
}
