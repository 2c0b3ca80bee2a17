package dev.mainstay.features.drill.nodedown;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Mutable: the requests of one row. Each of its clients sends one request per second. Not
 * thread-safe.
 */
final class RequestSeries {
  /** A slower request counts as failed. */
  static final Duration TIMEOUT = Duration.ofMillis(950);

  /** The time between two requests of a row. */
  static final Duration INTERVAL = Duration.ofMillis(200);

  /** Only some requests go to the dead node, so a few successes do not prove a recovery. */
  static final Duration STABLE = Duration.ofSeconds(5);

  private static final Duration OVERDUE = Duration.ofSeconds(3);

  /** A request that finished at {@code end}, and that opened a connection if {@code connected}. */
  record Attempt(Duration end, Duration took, boolean succeeded, boolean connected) {
    boolean failed() {
      return !succeeded || took.compareTo(TIMEOUT) > 0;
    }

    /** A request that hangs also stands for those that would have timed out behind it. */
    Impact.Outage outage(Duration fault) {
      Duration start = Collections.max(List.of(end.minus(took), fault));
      Duration last = Collections.max(List.of(start, end.minus(TIMEOUT)));
      return new Impact.Outage(start.minus(fault), last.plus(INTERVAL).minus(fault));
    }
  }

  private final List<Attempt> attempts = new ArrayList<>();
  private final Map<String, Duration> lastByClient = new HashMap<>();
  private Duration stableSince = Duration.ZERO;

  void add(String client, Attempt attempt) {
    if (attempts.isEmpty() || attempt.failed()) {
      stableSince = attempt.end();
    }
    attempts.add(attempt);
    lastByClient.put(client, attempt.end());
  }

  /** Whether requests keep finishing, with any result. */
  boolean isReporting(Duration now) {
    return overdue(now).count() < lastByClient.size();
  }

  /** Whether all recent requests have succeeded, and none hangs. */
  boolean isStable(Duration now) {
    return !attempts.isEmpty()
        && overdue(now).findAny().isEmpty()
        && now.minus(stableSince).compareTo(STABLE) >= 0;
  }

  /** The requests that finished after {@code fault}, and those that still hang. */
  List<Attempt> since(Duration fault, Duration now) {
    return Stream.concat(
            attempts.stream().filter(attempt -> attempt.end().compareTo(fault) > 0),
            overdue(now)
                .map(last -> new Attempt(now, now.minus(last).minusSeconds(1), false, false)))
        .toList();
  }

  private Stream<Duration> overdue(Duration now) {
    return lastByClient.values().stream().filter(last -> now.minus(last).compareTo(OVERDUE) > 0);
  }
}
