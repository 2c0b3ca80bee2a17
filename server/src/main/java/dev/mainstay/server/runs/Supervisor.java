package dev.mainstay.server.runs;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Mutable: repeats a task beside a run, three times a second, and a last time when it is closed.
 */
final class Supervisor implements AutoCloseable {
  private static final long PAUSE_MILLIS = 300;
  private static final Duration TOLERATED = Duration.ofSeconds(15);

  private final CountDownLatch closed = new CountDownLatch(1);
  private final Runnable task;
  private final Runnable giveUp;
  private final Thread thread;
  private long succeededNanos = System.nanoTime();
  private volatile boolean hasGivenUp;

  /** {@code giveUp} is called if {@code task} has been failing for 15 seconds. */
  Supervisor(Runnable task, Runnable giveUp) {
    this.task = task;
    this.giveUp = giveUp;
    this.thread = Thread.ofPlatform().daemon().name("supervisor").start(this::repeat);
  }

  private void repeat() {
    try {
      while (!closed.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS)) {
        runTask();
      }
      runTask();
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  private void runTask() {
    try {
      task.run();
      succeededNanos = System.nanoTime();
    } catch (RuntimeException databaseUnavailable) {
      if (System.nanoTime() - succeededNanos > TOLERATED.toNanos()) {
        hasGivenUp = true;
        giveUp.run();
      }
    }
  }

  boolean hasGivenUp() {
    return hasGivenUp;
  }

  @Override
  public void close() {
    closed.countDown();
    try {
      thread.join();
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }
}
