package dev.mainstay.features.volumes.copies;

import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.features.volumes.Disk;
import dev.mainstay.features.volumes.Transfer;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.features.volumes.disks.VolumeDirectory;
import dev.mainstay.model.Worded;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A directory with data of a claim that no volume uses.
 *
 * @param time when it was replaced or deleted, or else when its claim began to use it
 * @param transfer the ID of the transfer that replaced it; may be empty
 * @param cause the kind of that transfer
 * @param directory empty if only a record in the API knows it
 */
public record Copy(
    ClaimName claim,
    String node,
    String path,
    Kind kind,
    Instant time,
    String transfer,
    String cause,
    Optional<VolumeDirectory> directory) {
  /** Why no volume uses it. */
  public enum Kind implements Worded {
    /** A transfer has given its claim another directory. */
    KEPT,
    /** Its claim was deleted. Its node deletes it after a while. */
    DELETED,
    /** Its PersistentVolume has vanished, for example in a restore of etcd. */
    UNNAMED,
    /** Its host was a node of another cluster. */
    FOREIGN,
    /** A transfer has not finished filling it. */
    INCOMPLETE,
    /** Only its deletion is left. */
    LEFTOVER
  }

  /** An old directory of the finished transfer {@code record}. */
  public static Copy of(
      ClaimName claim, String path, Transfer record, Optional<VolumeDirectory> directory) {
    Kind kind =
        record.stage() == Transfer.Stage.KEPT
            ? Kind.KEPT
            : record.stage() == Transfer.Stage.INCOMPLETE ? Kind.INCOMPLETE : Kind.LEFTOVER;
    return new Copy(
        claim,
        record.source(),
        path,
        kind,
        Instant.ofEpochSecond(record.started()),
        record.id(),
        record.kind().word(),
        directory);
  }

  /** What {@code --copy} takes. */
  public String id() {
    return Transfer.copyId(node, path);
  }

  /** Where it comes from, as a phrase that a time can follow. */
  public String origin() {
    return switch (kind) {
      case KEPT ->
          "replaced by "
              + switch (cause) {
                case "undo" -> "an undo";
                case "recovery" -> "a restore after the loss of its node";
                case "follow" -> "newer data";
                default -> "a " + cause;
              };
      case DELETED -> "deleted with its claim";
      case UNNAMED -> "without a PersistentVolume, first used";
      case FOREIGN -> "from another cluster, first used";
      case INCOMPLETE -> "incomplete, begun";
      case LEFTOVER -> "left over from a transfer";
    };
  }

  /** Such as {@code the copy 3fa85f64 of shop/data on w1 (deleted with its claim at TIME)}. */
  public String describe(VolumeContext context) {
    return "the copy %s of %s on %s (%s at %s)"
        .formatted(id(), claim, context.shortName(node), origin(), time);
  }

  public static String describe(VolumeContext context, List<Copy> copies) {
    return copies.stream().map(copy -> copy.describe(context)).collect(Collectors.joining(" and "));
  }

  /** Its path on the disk. */
  public String location() {
    return directory.map(VolumeDirectory::location).orElse(path);
  }

  /** The bytes of each of {@code copies} whose node responds. */
  public static Map<Copy, Long> measure(VolumeContext context, List<Copy> copies)
      throws InterruptedException {
    return Disk.measure(
        context,
        copies.stream().filter(copy -> copy.directory().isPresent()).toList(),
        Copy::node,
        Copy::location,
        Disk.WHOLE);
  }
}
