package dev.mainstay.server.timeline;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A fault, from its first symptom until the recovery. Its lists are oldest first.
 *
 * @param endedAt empty if the incident is ongoing, or if no recovery was recorded
 * @param occurrences more than 1 if the fault returned soon after a recovery
 * @param wasDown whether a check found the whole cluster down
 * @param actions the latest failovers and runs among its events
 * @param events the latest of all {@code eventCount} events
 */
public record Incident(
    Instant startedAt,
    Optional<Instant> endedAt,
    boolean isOngoing,
    String cause,
    int occurrences,
    boolean wasDown,
    List<TimelineEvent> actions,
    List<TimelineEvent> events,
    int eventCount) {
  public Optional<Duration> duration() {
    return endedAt.map(end -> Duration.between(startedAt, end));
  }
}
