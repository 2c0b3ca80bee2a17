package dev.mainstay.controller.volumes;

import dev.mainstay.controller.volumes.bucket.BucketFailure;
import dev.mainstay.controller.volumes.copy.CopyFailure;
import dev.mainstay.controller.volumes.restic.Repository;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Mutable: one attempt to back up one claim. It is open until it is complete or has failed, and
 * then ignores further steps.
 */
final class ClaimBackup {
  private final Site site;
  private final Task task;
  private final VolumeDirectory directory;
  private @Nullable Repository repository;
  private String series = "";
  private String draft = "";
  private BackupState state;

  ClaimBackup(Site site, Task task) {
    this.site = site;
    this.task = task;
    this.directory = new VolumeDirectory(task.directory());
    this.state = task.before();
  }

  Task task() {
    return task;
  }

  VolumeDirectory directory() {
    return directory;
  }

  /** A failure keeps the last backup. */
  BackupState state() {
    return state;
  }

  boolean isOpen() {
    return repository != null;
  }

  void open() {
    try {
      series = directory.series();
      repository = site.repositories().open(task.volume().claim());
    } catch (RuntimeException failed) {
      fail(failed);
    }
  }

  void fail(RuntimeException failed) {
    if (failed instanceof BucketFailure) {
      site.repositories().doubt();
    }
    repository = null;
    state = state.failed(message(failed));
  }

  private static String message(RuntimeException failed) {
    return Objects.requireNonNullElse(failed.getMessage(), failed.toString());
  }

  void save(Repository.Source source) {
    save(source, () -> {});
  }

  /** {@code requireSource} throws if the source was not intact. That takes precedence. */
  void save(Repository.Source source, Runnable requireSource) {
    if (repository == null) {
      return;
    }
    try {
      draft =
          repository.save(
              source,
              new Repository.Options(
                  ownerTags(), state.last().map(Backup::id).orElse(""), site.readBackBytes()));
    } catch (RuntimeException failed) {
      requireSource.run();
      fail(failed);
    }
    requireSource.run();
  }

  /** Saves the volume itself. False if it has changed since {@code settled}. */
  boolean saveDirectly(Instant settled) {
    save(new Repository.Directory(task.directory(), true));
    if (!directory.hasChangedSince(settled)) {
      return true;
    }
    directory.markChangedSince(settled);
    return !isOpen();
  }

  /** Turns the last draft into a backup, and deletes what that displaces. */
  void complete(Instant time, Backup.Kind kind, Optional<CopyFailure> cause) {
    Repository open = repository;
    if (open == null) {
      return;
    }
    Retention.Verdict verdict;
    try {
      // The old directory of a moved volume may have been deleted while it was read.
      if (!site.isCurrent().test(task.volume())) {
        throw new IllegalStateException("the volume was moved, restored or deleted meanwhile");
      }
      List<Snapshot> all = Snapshot.parse(open.complete(draft, time, tags(kind)));
      Snapshot made =
          all.stream().filter(one -> one.original().equals(draft)).findFirst().orElseThrow();
      verdict = site.retention().judge(made, all, task.options().get(ClaimOptions.ACCEPT_SHRINK));
      state =
          new BackupState(
              task.volume().path(),
              made.backup(),
              cause.map(ClaimBackup::message).orElse(""),
              cause.map(CopyFailure::obstacle),
              Optional.of(findings(made, all, verdict, cause.isPresent(), open.wasRepaired()))
                  .filter(found -> !found.equals(BackupState.Findings.NONE)),
              Optional.empty());
    } catch (RuntimeException failed) {
      fail(failed);
      return;
    }
    repository = null;
    try {
      open.delete(verdict.obsolete().stream().map(Snapshot::id).toList());
    } catch (RuntimeException failed) {
      state = state.failed("old backups were not deleted: " + message(failed));
    }
  }

  private BackupState.Findings findings(
      Snapshot made,
      List<Snapshot> all,
      Retention.Verdict verdict,
      boolean isFallback,
      boolean wasRepaired) {
    BackupState.Findings before = state.findings().orElse(BackupState.Findings.NONE);
    List<Backup> large = verdict.large().stream().flatMap(one -> one.backup().stream()).toList();
    return new BackupState.Findings(
        isFallback ? state.lastGood().orElse(made.time()).getEpochSecond() : 0,
        large.stream().max(Comparator.comparingLong(Backup::bytes)),
        large.stream().findFirst().map(Backup::shortId).orElse(""),
        wasRepaired ? made.time().getEpochSecond() : before.repaired(),
        wasRepaired
            ? (int)
                all.stream().filter(one -> one.kind().isPresent() && one.backup().isEmpty()).count()
            : before.lost());
  }

  private List<String> ownerTags() {
    return List.of(
        Snapshot.CLUSTER + "=" + site.cluster(),
        Snapshot.CLAIM_UID + "=" + task.volume().claimUid());
  }

  /** A restore into another cluster creates the volume from these. */
  private List<String> tags(Backup.Kind kind) {
    LocalVolume volume = task.volume();
    JsonNode spec = volume.object().path("spec");
    Map<String, String> tags =
        Map.of(
            Snapshot.KIND, kind.word(),
            Snapshot.SERIES, series,
            Snapshot.DIRECTORY, volume.path(),
            Snapshot.NODE, volume.node(),
            Snapshot.CAPACITY, volume.capacity(),
            Snapshot.STORAGE_CLASS, volume.storageClass(),
            Snapshot.RECLAIM_POLICY, spec.path("persistentVolumeReclaimPolicy").asString(""),
            Snapshot.ACCESS_MODES,
                spec.path("accessModes")
                    .valueStream()
                    .map(JsonNode::asString)
                    .collect(Collectors.joining("+")));
    return Stream.of(
            ownerTags().stream(),
            Replica.of(task.options().claim()).stream()
                .flatMap(one -> one.tags(volume.claimName())),
            tags.entrySet().stream().map(tag -> tag.getKey() + "=" + tag.getValue()))
        .flatMap(some -> some)
        .sorted()
        .toList();
  }
}
