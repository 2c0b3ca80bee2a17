package dev.mainstay.cluster.remote;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Mutable: runs at most one query at a time for each key. A query keeps running after its caller
 * times out, and the next caller receives its result. Queries therefore do not pile up on an
 * unresponsive target, and callers do not wait for it twice.
 */
public final class SingleFlight<K, V> {
  /** What was found so long ago tells nothing any more. */
  private static final Duration STALE = Duration.ofSeconds(10);

  private static final Duration SHORTEST_WAIT = Duration.ofMillis(50);

  /** How much a time limit is extended at most because this process was busy. */
  private static final int MAX_STRETCH = 3;

  private final Map<K, Look<V>> begun = new ConcurrentHashMap<>();

  /** Mutable: one query and the time at which it started. */
  private static final class Look<V> {
    final CompletableFuture<V> found = new CompletableFuture<>();
    final long began = System.nanoTime();
    final long busyBefore = busyNanos();

    boolean counts() {
      return !found.isDone() || System.nanoTime() - began < STALE.toNanos();
    }

    /** The rest of {@code limit}. Time that this process spent computing is not the host's. */
    long nanosLeft(Duration limit) {
      long allowed =
          Math.min(limit.toNanos() + busyNanos() - busyBefore, MAX_STRETCH * limit.toNanos());
      return allowed - (System.nanoTime() - began);
    }
  }

  /** The CPU time of this process, divided by the number of processors. */
  private static long busyNanos() {
    return ProcessHandle.current().info().totalCpuDuration().map(Duration::toNanos).orElse(0L)
        / Runtime.getRuntime().availableProcessors();
  }

  /**
   * Begins to look at {@code thing}, unless an earlier look there goes on, or was not taken yet and
   * is not stale.
   */
  public void begin(K thing, Callable<V> look) {
    begun.compute(
        thing,
        (_, earlier) -> {
          if (earlier != null && earlier.counts()) {
            return earlier;
          }
          Look<V> fresh = new Look<>();
          Thread.ofVirtual()
              .name("look")
              .start(() -> {
                try {
                  fresh.found.complete(look.call());
                } catch (Throwable failed) {
                  fresh.found.completeExceptionally(failed);
                }
              });
          return fresh;
        });
  }

  /**
   * What the look at {@code thing} found that was begun last. Waits until that one has gone on for
   * {@code patience}, and is empty where it still does.
   *
   * @throws RuntimeException what the look threw
   */
  public Optional<V> take(K thing, Duration patience) throws InterruptedException {
    Look<V> look = begun.get(thing);
    if (look == null) {
      return Optional.empty();
    }
    try {
      while (true) {
        long left = look.found.isDone() ? 0 : look.nanosLeft(patience);
        try {
          V found = look.found.get(Math.max(0, left), TimeUnit.NANOSECONDS);
          begun.remove(thing);
          return Optional.of(found);
        } catch (TimeoutException late) {
          if (left < SHORTEST_WAIT.toNanos()) {
            return Optional.empty();
          }
        }
      }
    } catch (ExecutionException failed) {
      begun.remove(thing);
      if (failed.getCause() instanceof RuntimeException cause) {
        throw cause;
      }
      throw new IllegalStateException(failed.getCause());
    }
  }
}
