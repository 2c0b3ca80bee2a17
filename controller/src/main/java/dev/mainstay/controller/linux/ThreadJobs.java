package dev.mainstay.controller.linux;

import dev.mainstay.controller.host.Jobs;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/** Mutable and thread-safe: runs each job in a virtual thread. */
public final class ThreadJobs implements Jobs {
  /** An API server allows at least 100 streams on one connection. */
  private static final int WINDOW = 25;

  private final Map<Object, Long> startTimes = new ConcurrentHashMap<>();
  private final Runnable ended;

  /** Calls {@code ended} after each job. */
  public ThreadJobs(Runnable ended) {
    this.ended = ended;
  }

  @Override
  public void start(Object key, Runnable job) {
    if (startTimes.putIfAbsent(key, System.nanoTime()) == null) {
      Thread.startVirtualThread(() -> {
        try {
          job.run();
        } finally {
          startTimes.remove(key);
          ended.run();
        }
      });
    }
  }

  @Override
  public boolean isRunning(Object key) {
    return startTimes.containsKey(key);
  }

  /** A job that has been running for longer than {@code limit}. */
  public Optional<Object> stuck(Duration limit) {
    return startTimes.entrySet().stream()
        .filter(job -> System.nanoTime() - job.getValue() > limit.toNanos())
        .map(Map.Entry::getKey)
        .findFirst();
  }

  @Override
  public <T> void each(Collection<T> items, Consumer<T> action) {
    Queue<T> open = new ConcurrentLinkedQueue<>(items);
    Queue<RuntimeException> failures = new ConcurrentLinkedQueue<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int worker = 0; worker < Math.min(WINDOW, items.size()); worker++) {
        threads.execute(() -> {
          for (T item = open.poll(); item != null; item = open.poll()) {
            try {
              action.accept(item);
            } catch (RuntimeException failed) {
              failures.add(failed);
            }
          }
        });
      }
    }
    if (!failures.isEmpty()) {
      throw failures.remove();
    }
  }
}
