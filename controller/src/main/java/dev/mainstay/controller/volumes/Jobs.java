package dev.mainstay.controller.volumes;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;

/**
 * Mutable and thread-safe: runs the backups of several groups in parallel, so that a slow claim
 * delays only itself. Another agent on this node may run at the same time.
 */
final class Jobs {
  /** Each job runs one restic, which mostly waits for the bucket, and needs up to a few 100 MB. */
  private static final int PARALLEL = 6;

  private final Site site;
  private final Locks locks;
  private final Semaphore slots = new Semaphore(PARALLEL, true);

  /** Dumps and claims that have failed may hang, so they never get all slots. */
  private final Semaphore doubtful = new Semaphore(PARALLEL - 2, true);

  private final List<Thread> threads = new CopyOnWriteArrayList<>();
  private final Map<String, BackupState> results = new ConcurrentHashMap<>();

  Jobs(Site site, Locks locks) {
    this.site = site;
    this.locks = locks;
  }

  /** If a claim of {@code group} is being backed up already, it {@code waits}, or does nothing. */
  void start(List<Task> group, boolean waits) {
    List<String> names = group.stream().map(Task::name).sorted().toList();
    threads.add(
        Thread.ofPlatform()
            .start(() -> {
              try {
                if (waits) {
                  locks.with(names, () -> run(group));
                } else {
                  var _ = locks.tryWith(names, () -> run(group));
                }
              } catch (RuntimeException | OutOfMemoryError failed) {
                group.forEach(task ->
                    results.put(task.volume().claim(), task.before().failed(failed.toString())));
              }
            }));
  }

  private void run(List<Task> group) {
    int doubts =
        group.stream()
                .anyMatch(task ->
                    !task.before().error().isEmpty()
                        || !task.options().get(ClaimOptions.COMMAND).isEmpty())
            ? 1
            : 0;
    if (doubts > 0) {
      doubtful.acquireUninterruptibly();
    }
    slots.acquireUninterruptibly();
    try {
      Map<String, BackupState> states = new BackUpVolumes(site, group).run();
      states.forEach((claim, state) ->
          System.err.println(
              claim + (state.error().isEmpty() ? " is backed up." : ": " + state.error())));
      results.putAll(states);
    } finally {
      slots.release();
      doubtful.release(doubts);
    }
  }

  /** Deletes the local copies that a killed agent has left. */
  void deleteLeftovers() {
    for (String name : site.space().names()) {
      try {
        var _ = locks.tryWith(List.of(name), () -> site.space().delete(name));
      } catch (IllegalStateException | UncheckedIOException failed) {
        System.err.println("cannot delete the local copy of " + name + ": " + failed.getMessage());
      }
    }
  }

  /** The latest state of each claim that a job has finished. */
  Map<String, BackupState> results() {
    return Map.copyOf(results);
  }

  /** Whether all jobs have finished within {@code timeout}. */
  boolean await(Duration timeout) throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    for (Thread thread : List.copyOf(threads)) {
      if (!thread.join(Duration.ofNanos(deadline - System.nanoTime()))) {
        return false;
      }
      threads.remove(thread);
    }
    return true;
  }
}
