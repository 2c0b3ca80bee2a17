package dev.mainstay.cluster.providers;

import java.time.Duration;

/** Mutable: growing pauses until a deadline. */
public final class Backoff {
  private final long deadline;
  private long millis = 50;

  public Backoff(Duration timeout) {
    deadline = System.nanoTime() + timeout.toNanos();
  }

  /** Waits before another attempt; false if the deadline has passed. */
  public boolean pause() throws InterruptedException {
    if (System.nanoTime() - deadline > 0) {
      return false;
    }
    Thread.sleep(millis);
    millis = Math.min(millis * 2, 2000);
    return true;
  }
}
