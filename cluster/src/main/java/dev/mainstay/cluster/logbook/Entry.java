package dev.mainstay.cluster.logbook;

import dev.mainstay.model.Worded;
import dev.mainstay.model.autopilot.Change;
import java.time.Instant;
import java.util.List;

/**
 * One action of autopilot.
 *
 * @param at when it first started
 * @param attempts how often it has started without finishing. A failed action has none, unless it
 *     has changed nothing and is tried again
 * @param detail why it failed, was canceled or is waiting; otherwise empty
 */
public record Entry(
    Instant at, List<Change> changes, Outcome outcome, int attempts, String detail) {
  /** An unfinished action is running, or will resume. */
  public enum Outcome implements Worded {
    UNFINISHED,
    DONE,
    FAILED,
    CANCELED
  }

  public Entry {
    changes = List.copyOf(changes);
  }

  public boolean has(Change.Kind... kinds) {
    return Change.find(changes, kinds).isPresent();
  }

  Entry with(Outcome other, String why) {
    return new Entry(at, changes, other, 0, why);
  }
}
