package dev.mainstay.controller.volumes.copy;

import dev.mainstay.controller.linux.Programs;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/**
 * Mutable and thread-safe: flushes file systems, because a write to a mapped page changes no
 * timestamp while that page is dirty.
 */
public final class Flushes {
  /** Many small volumes share one flush. */
  private static final Duration RECENT = Duration.ofSeconds(30);

  /** The kernel takes timestamps from a coarse clock. */
  private static final Duration TICK = Duration.ofMillis(20);

  private final Map<Long, Instant> latest = new HashMap<>();

  /** Returns a recent time, after which every change in {@code directory} sets a change time. */
  public synchronized Instant settle(Path directory) {
    long device = Stat.of(directory).map(Stat::device).orElse(0L);
    Instant now = Instant.now();
    Instant last = latest.getOrDefault(device, Instant.EPOCH);
    if (last.isAfter(now) || last.plus(RECENT).isBefore(now)) {
      last = flush(directory);
      latest.put(device, last);
    }
    return last;
  }

  /** The same with the current time. */
  static Instant flush(Path directory) {
    Instant before = Instant.now().minus(TICK);
    Programs.output(Duration.ofHours(1), "", "sync", "-f", directory.toString());
    return before;
  }
}
