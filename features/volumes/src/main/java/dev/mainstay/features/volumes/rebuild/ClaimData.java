package dev.mainstay.features.volumes.rebuild;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.controller.volumes.Backup;
import dev.mainstay.controller.volumes.Snapshot;
import dev.mainstay.features.volumes.ClusterVolumes;
import dev.mainstay.model.Message;
import dev.mainstay.model.Problem;
import dev.mainstay.model.Worded;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/**
 * What one claim gets in a rebuild. It is a part of the {@link RebuildRecord}.
 *
 * @param uid that of the claim; empty if the claim is not in the etcd backup
 * @param volumeUid that of its PersistentVolume in the etcd backup; may be empty
 * @param node the Node that had its data; may be empty
 * @param origin its backup. A claim that waits has one if its restore has failed
 * @param why a clause that explains {@link Fate#WAIT} and {@link Fate#EMPTY}
 */
public record ClaimData(
    String claim,
    String uid,
    String volumeUid,
    String node,
    Fate fate,
    Optional<Origin> origin,
    String why) {
  /** What happens to the claim. */
  public enum Fate implements Worded {
    RESTORE,
    /** Its server has survived with the data. */
    KEEP,
    /** It is deleted, and its database copies another replica. */
    DISCARD,
    /** It has no usable backup, so it gets no volume until a person decides. */
    WAIT,
    /** A person has accepted the loss of its data. */
    EMPTY,
    /** It has its new volume. */
    DONE
  }

  /** A backup, and the claim in whose repository it is. */
  public record Origin(String claim, Snapshot snapshot) {
    Backup backup() {
      return snapshot.backup().orElseThrow();
    }

    public Instant time() {
      return snapshot.time();
    }

    public String shortId() {
      return backup().shortId();
    }

    public long bytes() {
      return snapshot.bytes();
    }
  }

  public ClaimName name() {
    return ClaimName.parse(claim);
  }

  ClaimData with(Fate other) {
    return new ClaimData(claim, uid, volumeUid, node, other, origin, why);
  }

  ClaimData waiting(String reason) {
    return new ClaimData(claim, uid, volumeUid, node, Fate.WAIT, Optional.empty(), reason);
  }

  ClaimData failed(String reason) {
    return new ClaimData(claim, uid, volumeUid, node, Fate.WAIT, origin, reason);
  }

  ClaimData restoring(Origin backup) {
    return new ClaimData(
        claim,
        uid,
        volumeUid,
        node.isEmpty() ? backup.snapshot().tag(Snapshot.NODE) : node,
        Fate.RESTORE,
        Optional.of(backup),
        "");
  }

  /** The same for a run that accepts the losses with these names, and repeats a failed restore. */
  ClaimData accepting(Set<String> names) {
    if (fate != Fate.WAIT) {
      return this;
    }
    return names.contains(claim)
        ? waiting(why).with(Fate.EMPTY)
        : origin.map(this::restoring).orElse(this);
  }

  /** Whether the rebuild still has to create its volume. */
  boolean isDue() {
    return fate == Fate.RESTORE || fate == Fate.EMPTY;
  }

  /** Whether {@code cluster} has the very claim of the etcd backup. */
  boolean isIn(ClusterVolumes cluster) {
    return !uid.isEmpty() && uid.equals(Fields.text(cluster.claim(name()), "/metadata/uid"));
  }

  /**
   * Whether it needs a volume. A claim that is newer than the etcd backup needs one for its data.
   */
  boolean lacksVolume(ClusterVolumes cluster) {
    JsonNode live = cluster.claim(name());
    return uid.isEmpty()
        ? fate != Fate.EMPTY && live.isMissingNode() && cluster.reserved(name()).isEmpty()
        : isIn(cluster) && cluster.object(Fields.text(live, "/spec/volumeName")).isEmpty();
  }

  /** What happens to it, as a clause that does not change with time. */
  public String describe() {
    return switch (fate) {
      case RESTORE ->
          "gets the backup %s%s"
              .formatted(
                  origin.orElseThrow().shortId(),
                  origin
                      .filter(one -> !one.claim().equals(claim))
                      .map(one -> " of " + one.claim())
                      .orElse(""));
      case KEEP -> "keeps its current data on " + node;
      case DISCARD -> "is deleted, and its database copies another replica";
      case WAIT -> "waits for your decision, because " + why;
      case EMPTY -> "starts empty, because " + why;
      case DONE -> "has its volume";
    };
  }

  /** The problem of a claim that waits. */
  public Problem decision() {
    Message other;
    if (origin.isPresent()) {
      other =
          Message.from("To try again, fix the cause and repeat the rebuild without that option.");
    } else if (uid.isEmpty()) {
      other = Message.from("To use earlier backups, add `--at TIME`.");
    } else {
      other =
          Message.of(
              "Otherwise, its pods wait until you run %s.",
              mainstay("volumes restore " + claim + " --backup ID"));
    }
    return Problem.error(
        RebuildError.REBUILD_CLAIM_WAITS,
        claim,
        "a rebuild cannot restore it, because " + why,
        Message.of(
            "To start it with an empty volume, add `--accept-loss %s` to the rebuild. %s",
            claim, other));
  }
}
