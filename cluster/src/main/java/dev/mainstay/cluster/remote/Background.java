package dev.mainstay.cluster.remote;

import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** A query that runs while its caller does something else. The caller may ignore the result. */
public record Background<T>(FutureTask<T> task) {
  public static <T> Background<T> start(Callable<T> query) {
    FutureTask<T> task = new FutureTask<>(query);
    Thread.startVirtualThread(task);
    return new Background<>(task);
  }

  /** Waits for the query, and throws what it has thrown. */
  public T result() throws InterruptedException {
    try {
      return task.get();
    } catch (ExecutionException failed) {
      throw failed.getCause() instanceof RuntimeException cause
          ? cause
          : new IllegalStateException(failed.getCause());
    }
  }
}
