package dev.mainstay.features.drill;

import java.time.Duration;

/**
 * One request or watch event that a client on a node observed.
 *
 * @param at when it finished, since the start of the drill
 * @param took its duration; for an event, the time since the previous event
 * @param failure why it failed; empty if it succeeded
 */
public record Sample(Kind kind, Duration at, Duration took, String failure) {
  /** The kind of a sample. */
  public enum Kind {
    /** A request on a connection that is kept. */
    KEPT,
    /** A request with a connection of its own. */
    NEW,
    /** An event of a watch, or the end of one that had begun. */
    EVENT
  }

  public boolean isWell() {
    return failure.isEmpty();
  }
}
