package dev.mainstay.cluster.drill;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Measures the time since the start of a drill.
 *
 * @param nanoTime a monotonic clock
 * @param start its value at the start
 */
public record Stopwatch(LongSupplier nanoTime, long start) {
  public static Stopwatch start(LongSupplier nanoTime) {
    return new Stopwatch(nanoTime, nanoTime.getAsLong());
  }

  public Duration now() {
    return Duration.ofNanos(nanoTime.getAsLong() - start);
  }
}
