package dev.mainstay.operations.autopilot;

import dev.mainstay.model.autopilot.Change;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;

/**
 * One action that autopilot has decided on. It expires after two minutes, or when the logbook
 * changes.
 *
 * @param sequence identifies the logbook that the decision is based on
 * @param absent the names of the machines that were not found
 * @param onlyMoves whether the unfinished upgrade among the changes keeps waiting, while moves and
 *     replacements are made; the server stores this name
 */
public record Task(
    List<Change> changes, long sequence, Set<String> absent, Instant at, boolean onlyMoves) {
  public Task {
    changes = List.copyOf(changes);
    absent = Set.copyOf(absent);
  }

  /** The changes that the run makes. */
  public List<Change> current() {
    boolean scales = Change.scales(changes);
    return changes.stream()
        .filter(change -> !scales || Change.scales(List.of(change)))
        .filter(change -> !onlyMoves || change.kind() != Change.Kind.UPGRADE)
        .toList();
  }

  boolean hasExpired(Instant now) {
    return now.isAfter(at.plus(Duration.ofMinutes(2)));
  }
}
