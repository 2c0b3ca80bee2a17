package dev.mainstay.controller.volumes;

import dev.mainstay.controller.volumes.copy.CopyFailure;
import dev.mainstay.controller.volumes.copy.LocalCopies;
import dev.mainstay.controller.volumes.restic.Repository;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Mutable: backs up a group of {@link Task#group}, so that all its backups show the same moment.
 *
 * <pre>
 * 1. Copy the volumes that have changed lately. Only the last pass of that pauses their containers.
 * 2. Save those copies, and the other volumes directly.
 * 3. If one of the others has changed meanwhile, repeat that with copies of all.
 * 4. If a copy fails, save the live files instead.
 * </pre>
 *
 * The containers never wait for the bucket, and are not paused for a volume that is idle.
 */
final class BackUpVolumes {
  /** A volume that has changed within this time will probably change during its backup. */
  private static final Duration IDLE = Duration.ofSeconds(10);

  private final Site site;

  private final List<ClaimBackup> all;

  BackUpVolumes(Site site, List<Task> group) {
    this.site = site;
    this.all = group.stream().map(task -> new ClaimBackup(site, task)).toList();
  }

  /** Returns the new states by claim. A claim that fails does not stop the others. */
  Map<String, BackupState> run() {
    all.forEach(ClaimBackup::open);
    try {
      if (!open().isEmpty()) {
        save();
      }
    } catch (RuntimeException failed) {
      open().forEach(claim -> claim.fail(failed));
    }
    return all.stream()
        .collect(Collectors.toMap(claim -> claim.task().volume().claim(), ClaimBackup::state));
  }

  private List<ClaimBackup> open() {
    return all.stream().filter(ClaimBackup::isOpen).toList();
  }

  private void save() {
    Task first = all.getFirst().task();
    String command = first.options().get(ClaimOptions.COMMAND);
    if (!command.isEmpty()) {
      Instant start = Instant.now();
      Containers containers =
          new Containers(Containers.using(first.volume(), site.pods().get()), site.script());
      all.getFirst()
          .save(
              new Repository.Dump(
                  containers.dump(
                      first.options().get(ClaimOptions.CONTAINER),
                      command,
                      site.dumpErrors().resolve(first.volume().claim()))));
      all.getFirst().complete(start, Backup.Kind.DUMP, Optional.empty());
    } else if (!first.options().mayPause()) {
      saveLive(Optional.empty());
    } else {
      try {
        if (!saveConsistently(false)) {
          var _ = saveConsistently(true);
        }
      } catch (CopyFailure failed) {
        saveLive(Optional.of(failed));
      }
    }
  }

  /** False if a volume without a copy has changed. */
  private boolean saveConsistently(boolean copiesAll) {
    Instant settled = settle();
    Instant lately = Collections.min(List.of(settled, Instant.now().minus(IDLE)));
    List<ClaimBackup> busy =
        open().stream()
            .filter(claim -> copiesAll || claim.directory().hasChangedSince(lately))
            .toList();
    Instant moment = Instant.now();
    try (LocalCopies copies =
        new LocalCopies(
            site.space(),
            busy.stream()
                .map(ClaimBackup::task)
                .collect(Collectors.toMap(Task::name, Task::directory)))) {
      if (!busy.isEmpty()) {
        moment = copies.create(settled, this::pause);
      }
      busy.forEach(claim ->
          claim.save(
              new Repository.Directory(copies.path(claim.task().name()), false),
              copies::requireIntact));
    }
    for (ClaimBackup claim : open()) {
      if (!busy.contains(claim) && !claim.saveDirectly(settled)) {
        return false;
      }
    }
    for (ClaimBackup claim : open()) {
      claim.complete(moment, Backup.Kind.CONSISTENT, Optional.empty());
    }
    return true;
  }

  private void saveLive(Optional<CopyFailure> cause) {
    Instant settled = settle();
    for (ClaimBackup claim : open()) {
      Instant start = Instant.now();
      if (claim.saveDirectly(settled)) {
        claim.complete(start, Backup.Kind.CONSISTENT, Optional.empty());
      } else {
        claim.complete(start, Backup.Kind.LIVE, cause);
      }
    }
  }

  private Instant settle() {
    return open().stream()
        .map(claim -> site.flushes().settle(claim.task().directory()))
        .min(Comparator.naturalOrder())
        .orElseGet(Instant::now);
  }

  /** The pauses of a node take turns, so that each one is as short as possible. */
  private void pause(Consumer<Runnable> work) {
    List<Task> tasks = open().stream().map(ClaimBackup::task).toList();
    Duration longest =
        Collections.max(tasks.stream().map(task -> task.options().longestPause()).toList());
    synchronized (site) {
      PodPause.of(
              tasks.stream().map(Task::volume).toList(), site.pods().get(), longest, site.script())
          .during(work);
    }
  }
}
