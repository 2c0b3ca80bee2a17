package dev.mainstay.server.timeline;

import dev.mainstay.cluster.history.Failover;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Mutable: the symptoms and events of one incident. Symptoms are added oldest first. */
final class IncidentBuilder {
  /** A fault that returns within this time is flapping. It exceeds two intervals between checks. */
  private static final Duration RECURRENCE = Duration.ofMinutes(10);

  /** How far apart the reports of different sources about one change can be. */
  private static final Duration DELAY = Duration.ofSeconds(30);

  /** How far a run can be from a change that it responds to, or that it causes. */
  private static final Duration RESPONSE = Duration.ofHours(1);

  private static final int MAX_ACTIONS = 6;
  private static final int MAX_EVENTS = 50;

  private final Instant start;
  private final List<TimelineEvent> events = new ArrayList<>();
  private final Set<Symptom> symptoms = new LinkedHashSet<>();
  private final Set<Symptom> unresolved = new HashSet<>();
  private final NavigableSet<Instant> changes = new TreeSet<>();
  private int occurrences = 1;

  IncidentBuilder(Instant start) {
    this.start = start;
    changes.add(start);
  }

  void add(TimelineEvent event) {
    if (events.isEmpty() || !events.getLast().equals(event)) {
      events.add(event);
    }
  }

  void add(Symptom symptom, TimelineEvent event) {
    if (!symptoms.add(symptom) && unresolved.isEmpty()) {
      occurrences++;
    }
    unresolved.add(symptom);
    changes.add(event.at());
    add(event);
  }

  void resolve(Predicate<Symptom> isResolved, TimelineEvent event) {
    if (unresolved.removeIf(isResolved)) {
      changes.add(event.at());
      add(event);
    }
  }

  boolean has(Symptom symptom) {
    return unresolved.stream().anyMatch(symptom::isLike);
  }

  boolean isAbout(String subject) {
    return symptoms.stream().anyMatch(symptom -> symptom.subject().equals(subject));
  }

  /** Whether the checks still report it. */
  boolean isConfirmed() {
    return unresolved.stream().anyMatch(symptom -> symptom.source() == Symptom.Source.CHECK);
  }

  /** A failover that no check confirms expires, because a removed node never recovers. */
  boolean hasExpired(Instant at) {
    return !isConfirmed() && changes.getLast().plus(RECURRENCE).isBefore(at);
  }

  boolean isOpen() {
    return !unresolved.isEmpty();
  }

  boolean hasJustStarted(Instant at) {
    return isOpen() && at.isBefore(start.plus(DELAY));
  }

  boolean hasJustChanged(Instant at) {
    return at.isBefore(changes.getLast().plus(DELAY));
  }

  boolean changedAround(Instant at) {
    return !changes.subSet(at.minus(RESPONSE), at.plus(RESPONSE)).isEmpty();
  }

  boolean isContinuedBy(Symptom symptom, Instant at) {
    return unresolved.stream().anyMatch(other -> other.subject().equals(symptom.subject()))
        || (!isOpen() && symptoms.contains(symptom))
        || (hasJustChanged(at) && isAbout(symptom.subject()));
  }

  /**
   * {@code checkedAt} is the time of the last check, which would have confirmed a lasting fault.
   */
  Incident build(Instant checkedAt) {
    events.sort(Comparator.comparing(TimelineEvent::at));
    return new Incident(
        start,
        Optional.of(changes.getLast()).filter(_ -> !isOpen()),
        isConfirmed() || (isOpen() && hasJustChanged(checkedAt)),
        Collections.min(symptoms, Comparator.comparing(Symptom::source)).text(),
        occurrences,
        events.stream().anyMatch(event -> event.state().equals("down")),
        latest(actions(), MAX_ACTIONS),
        latest(events, MAX_EVENTS),
        events.size());
  }

  /** A failover that was repeated is listed once. */
  private List<TimelineEvent> actions() {
    List<TimelineEvent> actions = new ArrayList<>();
    Set<Symptom> listed = new HashSet<>();
    for (TimelineEvent event : events) {
      boolean isAction =
          switch (event.kind()) {
            case HEALTH -> false;
            case RUN, AUTOPILOT -> !event.state().equals("alert");
            case FAILOVER ->
                (event.isFault() || event.what().equals(Failover.VIRTUAL_IP_MOVED))
                    && !event.what().equals(FailoverReports.DISCONNECTED)
                    && listed.add(Symptom.ofFailover(event));
          };
      if (isAction) {
        actions.add(event);
      }
    }
    return actions;
  }

  private static List<TimelineEvent> latest(List<TimelineEvent> events, int limit) {
    return List.copyOf(events.subList(Math.max(0, events.size() - limit), events.size()));
  }
}
