package dev.mainstay.cluster.checks.pods;

import dev.mainstay.cluster.pipeline.ClusterState;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Reads the times in API objects, which any master may have written.
 *
 * @param now by the control machine's clock
 */
record ApiClock(Instant now, Duration leastAhead, Duration mostAhead) {
  static ApiClock of(ClusterState cluster, Clock clock) {
    List<Duration> offsets =
        cluster
            .facts()
            .hostsOf(cluster.spec().masters())
            .map(host -> host.machine().clockAhead())
            .sorted()
            .toList();
    return offsets.isEmpty()
        ? new ApiClock(clock.instant(), Duration.ZERO, Duration.ZERO)
        : new ApiClock(clock.instant(), offsets.getFirst(), offsets.getLast());
  }

  /** The earliest moment that {@code timestamp} can mean. */
  Instant earliest(String timestamp) {
    return timestamp.isEmpty() ? Instant.EPOCH : Instant.parse(timestamp).minus(mostAhead);
  }

  /** Whether {@code timestamp} is present, and older than {@code age} whichever master wrote it. */
  boolean isOlder(String timestamp, Duration age) {
    return !timestamp.isEmpty()
        && Instant.parse(timestamp).minus(leastAhead).plus(age).isBefore(now);
  }
}
