package dev.mainstay.server.timeline;

import java.time.Instant;
import java.util.Optional;

/** Either an incident, or an event that belongs to no incident. */
public record TimelineEntry(
    Instant at, Optional<Incident> incident, Optional<TimelineEvent> event) {
  static TimelineEntry of(Incident incident) {
    return new TimelineEntry(incident.startedAt(), Optional.of(incident), Optional.empty());
  }

  public static TimelineEntry of(TimelineEvent event) {
    return new TimelineEntry(event.at(), Optional.empty(), Optional.of(event));
  }

  boolean isOngoing() {
    return incident.filter(Incident::isOngoing).isPresent();
  }
}
