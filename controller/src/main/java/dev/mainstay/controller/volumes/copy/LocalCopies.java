package dev.mainstay.controller.volumes.copy;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * Mutable: copies of the volumes that share one pause. Closing deletes them. So does a disk that
 * runs short meanwhile. Methods throw {@link CopyFailure}.
 */
public final class LocalCopies implements AutoCloseable {
  /** After a longer pass, so much may have changed that another one shortens the pause. */
  private static final Duration SHORT_PASS = Duration.ofSeconds(10);

  /** The same with reflinks, where another pass costs little. */
  private static final Duration SHORT_CLONE = Duration.ofMillis(500);

  private static final int MOST_PASSES = 3;

  private final CopySpace space;
  private final Map<String, Path> sources;
  private final Map<String, LocalCopy> copies = new LinkedHashMap<>();
  private final Thread guard = Thread.ofPlatform().daemon().unstarted(this::guard);
  private final CountDownLatch closed = new CountDownLatch(1);
  private volatile boolean isExhausted;

  /** Stops the writers of the volumes. */
  public interface Pause {
    /** Runs {@code work} meanwhile. Its argument throws once the writers run again. */
    void during(Consumer<Runnable> work);
  }

  /**
   * {@code sources} are the directories of the volumes, each under a name that is unique on the
   * node.
   */
  public LocalCopies(CopySpace space, Map<String, Path> sources) {
    this.space = space;
    this.sources = Map.copyOf(sources);
  }

  /**
   * Copies the volumes while their pods run, and then the latest changes during {@code pause}.
   *
   * @param settled a result of {@link Flushes#settle} for all volumes
   * @return the moment that the copies show
   */
  public Instant create(Instant settled, Pause pause) {
    try {
      sources.forEach((name, source) -> copies.put(name, space.create(name, source)));
      space.admit(this, List.copyOf(copies.values()));
      guard.start();
      Instant since = prepare(settled);
      // A clone waits for the dirty pages of its file.
      copies.values().stream()
          .filter(LocalCopy::clones)
          .forEach(copy -> Flushes.flush(copy.source()));
      AtomicReference<Instant> moment = new AtomicReference<>(since);
      pause.during(isPaused -> {
        Instant now = Instant.now();
        moment.set(now);
        copies.values().forEach(copy -> copy.finish(since, now, isPaused));
      });
      copies.values().forEach(LocalCopy::emptyTrash);
      return Objects.requireNonNull(moment.get());
    } catch (IllegalStateException | UncheckedIOException failed) {
      requireIntact();
      throw failed instanceof CopyFailure known
          ? known
          : new CopyFailure(Obstacle.PAUSE, "the local copy failed: " + failed.getMessage());
    }
  }

  /** Returns the time since which the next pass must copy changes. */
  private Instant prepare(Instant settled) {
    Instant since = settled;
    Instant next = settled;
    Duration shortPass =
        copies.values().stream().allMatch(LocalCopy::clones) ? SHORT_CLONE : SHORT_PASS;
    for (int pass = 1; ; pass++) {
      long start = System.nanoTime();
      for (LocalCopy copy : copies.values()) {
        copy.prepare(since, this::requireIntact);
      }
      space.fulfill(this);
      since = next;
      if (pass == MOST_PASSES || System.nanoTime() - start < shortPass.toNanos()) {
        return since;
      }
      next =
          sources.values().stream()
              .map(Flushes::flush)
              .min(Comparator.naturalOrder())
              .orElse(since);
    }
  }

  /** The copy of the volume {@code name}. */
  public Path path(String name) {
    return Objects.requireNonNull(copies.get(name)).path();
  }

  /** Call this after reading the copies, which may have been deleted meanwhile. */
  public void requireIntact() {
    if (isExhausted) {
      throw new CopyFailure(Obstacle.SPACE, "the disk ran short, so the local copy was deleted");
    }
  }

  private void guard() {
    try {
      while (!closed.await(500, TimeUnit.MILLISECONDS)) {
        if (sources.values().stream().anyMatch(space::isExhausted)) {
          isExhausted = true;
          sources.keySet().forEach(space::delete);
          return;
        }
      }
    } catch (InterruptedException | IllegalStateException | UncheckedIOException failed) {
      // Closing deletes the rest.
    }
  }

  @Override
  public void close() {
    closed.countDown();
    try {
      guard.join();
      sources.keySet().forEach(space::delete);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    } finally {
      space.release(this);
    }
  }
}
