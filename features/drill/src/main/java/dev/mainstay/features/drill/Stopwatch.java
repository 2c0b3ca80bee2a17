package dev.mainstay.features.drill;

import dev.mainstay.engine.Wait;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Measures the time since the start of a drill.
 *
 * @param nanoTime a monotonic clock
 * @param start its value at the start
 */
public record Stopwatch(LongSupplier nanoTime, long start) implements Wait.Timer {
  public static Stopwatch start(LongSupplier nanoTime) {
    return new Stopwatch(nanoTime, nanoTime.getAsLong());
  }

  @Override
  public Duration now() {
    return Duration.ofNanos(nanoTime.getAsLong() - start);
  }

  @Override
  public void sleep(Duration time) throws InterruptedException {
    SYSTEM.sleep(time);
  }
}
