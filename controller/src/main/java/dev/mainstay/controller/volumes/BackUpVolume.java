package dev.mainstay.controller.volumes;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/**
 * Backs up one volume.
 *
 * <pre>
 * 1. Save its files, or the output of its command.
 * 2. If files changed meanwhile and the claim allows it, pause the containers and save the changes.
 * 3. Mark the snapshot as complete.
 * 4. Delete the snapshots that it displaces.
 * </pre>
 *
 * @param containers lists the running containers of the volume at that moment
 */
record BackUpVolume(
    LocalVolume volume, ClaimOptions options, Restic restic, Supplier<Containers> containers) {
  private static final Duration TIMEOUT = Duration.ofHours(12);

  /** {@code problem} is why it is not the kind that the claim asks for; it may be empty. */
  private record Saved(String id, Backup.Kind kind, String problem) {}

  /** Returns the new state. A failure keeps the last backup of {@code before}. */
  BackupState run(BackupState before, int keep) {
    Optional<Backup> last = before.last();
    try {
      VolumeDirectory directory = new VolumeDirectory(Path.of(volume.path()));
      List<String> tags = tags(directory.series());
      restic.open();
      Saved saved = save(directory, tags);
      restic.markComplete(saved.id(), saved.kind());
      List<Snapshot> all = restic.snapshots();
      Snapshot snapshot =
          all.stream()
              .filter(one -> one.original().startsWith(saved.id()))
              .findFirst()
              .orElseThrow(
                  () -> new IllegalStateException("the bucket does not list the new backup"));
      last = snapshot.backup();
      restic.delete(new Retention(keep, 7, 4).judge(snapshot, all, "").obsolete());
      return new BackupState(volume.path(), last, saved.problem());
    } catch (RuntimeException failed) {
      return new BackupState(
          volume.path(),
          last,
          (last.equals(before.last()) ? "" : "old backups were not deleted: ")
              + failed.getMessage());
    }
  }

  private Saved save(VolumeDirectory directory, List<String> tags) {
    String command = options.get(ClaimOptions.COMMAND);
    if (!command.isEmpty()) {
      return new Saved(
          restic.save(
              containers.get().dump(options.get(ClaimOptions.CONTAINER), command), tags, TIMEOUT),
          Backup.Kind.DUMP,
          "");
    }
    Instant start = directory.settle();
    try {
      Saved live = saveFiles(directory, tags, start, TIMEOUT);
      if (live.kind() == Backup.Kind.CONSISTENT || !options.mayPause()) {
        return live;
      }
      directory.markChangedSince(start);
      return savePaused(directory, tags, live);
    } finally {
      directory.markChangedSince(start);
    }
  }

  /**
   * Without a backup, the volume would be due again soon, and its containers would keep pausing.
   */
  private Saved savePaused(VolumeDirectory directory, List<String> tags, Saved live) {
    try {
      return containers
          .get()
          .whilePaused(() -> saveFiles(directory, tags, Instant.now(), Containers.LONGEST_PAUSE));
    } catch (IllegalStateException failed) {
      return new Saved(
          live.id(),
          live.kind(),
          "only the live files were saved, because the pause failed: " + failed.getMessage());
    }
  }

  private Saved saveFiles(
      VolumeDirectory directory, List<String> tags, Instant start, Duration timeout) {
    String id = restic.save(volume.path(), tags, timeout);
    return new Saved(
        id, directory.hasChangedSince(start) ? Backup.Kind.LIVE : Backup.Kind.CONSISTENT, "");
  }

  /** A restore into another cluster creates the volume from these. */
  private List<String> tags(String series) {
    return List.of(
        Snapshot.SERIES + "=" + series,
        Snapshot.CLAIM_UID + "=" + volume.claimUid(),
        Snapshot.DIRECTORY + "=" + volume.path(),
        Snapshot.RECLAIM_POLICY
            + "="
            + volume.object().at("/spec/persistentVolumeReclaimPolicy").asString(""),
        Snapshot.NODE + "=" + volume.node(),
        Snapshot.CAPACITY + "=" + volume.capacity(),
        Snapshot.STORAGE_CLASS + "=" + volume.storageClass(),
        Snapshot.ACCESS_MODES
            + "="
            + volume
                .object()
                .at("/spec/accessModes")
                .valueStream()
                .map(JsonNode::asString)
                .collect(Collectors.joining("+")));
  }
}
