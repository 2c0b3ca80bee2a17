package dev.mainstay.features.servers.providers;

import dev.mainstay.engine.Wait;
import java.time.Duration;

/** Mutable: growing pauses until a deadline. */
public final class Backoff {
  private final Duration deadline;
  private long millis = 50;

  public Backoff(Duration timeout) {
    deadline = Wait.Timer.SYSTEM.now().plus(timeout);
  }

  /** Waits before another attempt; false if the deadline has passed. */
  public boolean pause() throws InterruptedException {
    if (Wait.Timer.SYSTEM.now().compareTo(deadline) > 0) {
      return false;
    }
    Wait.Timer.SYSTEM.sleep(Duration.ofMillis(millis));
    millis = Math.min(millis * 2, 2000);
    return true;
  }
}
