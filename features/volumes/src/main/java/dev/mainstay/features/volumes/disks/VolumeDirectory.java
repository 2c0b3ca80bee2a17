package dev.mainstay.features.volumes.disks;

import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.controller.volumes.LocalVolume;
import dev.mainstay.features.volumes.PersistentVolumes;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/**
 * A directory of a volume on a node.
 *
 * @param path its path while it is in use
 * @param changed when it was set aside, unless it is in place
 * @param record what its node has recorded about it; a stored format
 */
public record VolumeDirectory(
    String node,
    String path,
    Place place,
    Instant created,
    Instant changed,
    boolean isEmpty,
    Map<String, String> record) {
  /** The PersistentVolume, the namespace, the claim, and the ID of a transfer. */
  private static final Pattern NAME =
      Pattern.compile(".*/(pvc-[0-9a-f-]+)_([^_/]+)_([^_/]+?)([.][0-9a-f]{8})?$");

  /** The value of {@code since} while a transfer fills a directory. */
  static final String INCOMPLETE = "0";

  /** Where it is within its parent. */
  public enum Place {
    IN_PLACE(""),
    KEPT(".kept/"),
    DELETED(".deleted/");

    final String prefix;

    Place(String prefix) {
      this.prefix = prefix;
    }
  }

  /** Its path on the disk. */
  public String location() {
    return path.replaceFirst("(?=[^/]+$)", place.prefix);
  }

  /** Empty if it is not the directory of a volume. */
  public Optional<ClaimName> claim() {
    return Optional.of(recordedOrNamed("claim", "$2/$3"))
        .filter(ClaimName::isValid)
        .map(ClaimName::parse);
  }

  /** The name of its PersistentVolume, which stays the same when a claim gets another directory. */
  public String volume() {
    return recordedOrNamed("volume", "$1");
  }

  private String recordedOrNamed(String key, String groups) {
    Matcher name = NAME.matcher(path);
    return record.getOrDefault(key, name.matches() ? name.replaceFirst(groups) : "");
  }

  /** Empty if it is not recorded. */
  public String recorded(String key) {
    return record.getOrDefault(key, "");
  }

  /** Whether a transfer has begun to fill it, and no claim has used it. */
  public boolean isIncomplete() {
    return recorded("since").equals(INCOMPLETE);
  }

  /** When Mainstay last gave it to its claim; empty for a directory that the provisioner did. */
  public Optional<Instant> activated() {
    return Optional.of(recorded("since"))
        .filter(text -> text.matches("[1-9]\\d{0,10}"))
        .map(text -> Instant.ofEpochSecond(Long.parseLong(text)));
  }

  /** When it became the directory of its claim. */
  public Instant since() {
    return activated().orElse(created);
  }

  /** Those of its volume. Without a record, they suit the usual claim. */
  public PersistentVolumes.Properties properties() {
    return new PersistentVolumes.Properties(
        record.getOrDefault("class", "local-path"),
        record.getOrDefault("capacity", "1Ti"),
        List.of(record.getOrDefault("modes", "ReadWriteOnce").split(" ", -1)),
        recorded("reclaim"));
  }

  /** The lines of a record that describe {@code volume}. */
  static String describe(LocalVolume volume) {
    return String.join(
        "\n",
        "claim " + volume.claim(),
        "volume " + volume.name(),
        "class " + volume.storageClass(),
        "capacity " + volume.capacity(),
        "modes "
            + volume
                .object()
                .at("/spec/accessModes")
                .valueStream()
                .map(JsonNode::asString)
                .collect(Collectors.joining(" ")),
        "reclaim " + PersistentVolumes.reclaimPolicy(volume));
  }
}
