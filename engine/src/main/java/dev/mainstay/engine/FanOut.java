package dev.mainstay.engine;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;

/** Applies a task to many items in parallel, on virtual threads. */
public final class FanOut {
  /** How many hosts are worked on in parallel, unless a task needs another limit. */
  public static final int WINDOW = 64;

  private FanOut() {}

  /** Blocking work on one item. */
  @FunctionalInterface
  public interface Task<T, R> {
    R apply(T item) throws InterruptedException;
  }

  /**
   * Applies {@code task} to every item, at most {@code window} at a time.
   *
   * @return one result an item, in the items' order
   * @throws RuntimeException the first one that a task threw, once all tasks have ended
   */
  public static <T, R> List<R> map(Collection<T> items, int window, Task<T, R> task)
      throws InterruptedException {
    Semaphore permits = new Semaphore(window);
    List<Future<R>> futures = new ArrayList<>();
    try (ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
      for (T item : items) {
        futures.add(
            executor.submit(() -> {
              permits.acquire();
              try {
                return task.apply(item);
              } finally {
                permits.release();
              }
            }));
      }
    }
    // then the executor has stopped the tasks, and what they threw says nothing else
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    List<R> results = new ArrayList<>();
    for (Future<R> future : futures) {
      try {
        results.add(future.get());
      } catch (ExecutionException failed) {
        if (failed.getCause() instanceof RuntimeException cause) {
          throw cause;
        }
        if (failed.getCause() instanceof InterruptedException) {
          throw new CancellationException();
        }
        throw new IllegalStateException(failed.getCause());
      }
    }
    return results;
  }

  /** The same with the default window. */
  public static <T, R> List<R> map(Collection<T> items, Task<T, R> task)
      throws InterruptedException {
    return map(items, WINDOW, task);
  }

  /** The result of the first task that succeeds, if any does. The others are interrupted. */
  public static <T, R> Optional<R> first(Collection<T> items, Task<T, R> task)
      throws InterruptedException {
    List<Callable<R>> calls =
        items.stream().<Callable<R>>map(item -> () -> task.apply(item)).toList();
    try (ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
      return calls.isEmpty() ? Optional.empty() : Optional.of(executor.invokeAny(calls));
    } catch (ExecutionException _) {
      return Optional.empty();
    }
  }

  /** The results that are present, in the items' order. */
  public static <T, R> List<R> present(Collection<T> items, Task<T, Optional<R>> task)
      throws InterruptedException {
    return map(items, task).stream().flatMap(Optional::stream).toList();
  }

  /** Runs like {@link #map}, and returns the result of each item, in the order of the items. */
  public static <T, R> Map<T, R> byItem(Collection<T> items, int window, Task<T, R> task)
      throws InterruptedException {
    Iterator<R> results = map(items, window, task).iterator();
    Map<T, R> byItem = new LinkedHashMap<>();
    items.forEach(item -> byItem.put(item, results.next()));
    return byItem;
  }
}
