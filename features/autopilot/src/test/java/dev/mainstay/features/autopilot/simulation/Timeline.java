package dev.mainstay.features.autopilot.simulation;

import java.time.Instant;
import java.util.PriorityQueue;

/**
 * Mutable: a virtual clock with a queue of events. Blocking code waits by running the events that
 * are due meanwhile, so everything happens on one thread and a seed determines the result.
 */
final class Timeline {
  static final Instant START = Instant.parse("2027-01-01T00:00:00Z");

  private record Event(long at, long order, Runnable action) implements Comparable<Event> {
    @Override
    public int compareTo(Event other) {
      return at != other.at ? Long.compare(at, other.at) : Long.compare(order, other.order);
    }
  }

  private final PriorityQueue<Event> events = new PriorityQueue<>();
  private long now;
  private long order;

  /** In milliseconds. */
  long now() {
    return now;
  }

  Instant instant() {
    return START.plusMillis(now);
  }

  void after(long millis, Runnable action) {
    events.add(new Event(now + Math.max(0, millis), order++, action));
  }

  /** Returns later than that if an event is itself waiting then. */
  void pass(long millis) {
    long until = now + millis;
    while (now <= until && !events.isEmpty() && events.peek().at() <= until) {
      Event event = events.remove();
      now = Math.max(now, event.at());
      event.action().run();
    }
    now = Math.max(now, until);
  }
}
