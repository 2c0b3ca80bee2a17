package dev.mainstay.cluster.logbook;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.logbook.Entry.Outcome;
import dev.mainstay.model.Message;
import dev.mainstay.model.Problem;
import dev.mainstay.model.autopilot.Change;
import dev.mainstay.model.autopilot.Change.Kind;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Autopilot's state. Each master has a copy on its disk, so it is available while the API is down.
 * Only the holder of the cluster lock changes it.
 *
 * @param sequence the copy with the highest one is current
 * @param entries the history, oldest first; only the last one can be unfinished
 * @param retired the names of replaced nodes, whose machines must stay out of the cluster
 * @param updated when each node last got operating system updates
 */
public record Logbook(
    long sequence,
    Applied applied,
    List<Entry> entries,
    Set<String> retired,
    Map<String, Instant> updated,
    Halt halt) {
  public static final Logbook NONE =
      new Logbook(0, new Applied("", ""), List.of(), Set.of(), Map.of(), Halt.NONE);

  /** How often one action may start. A replacement is then tried every 30 minutes. */
  public static final int ATTEMPTS = 3;

  /** The wait after a failure that has changed nothing. */
  private static final Duration RETRY_DELAY = Duration.ofMinutes(15);

  /** For each kind of action, so that frequent ones do not displace a replacement. */
  private static final int KEPT = 120;

  /**
   * The configuration that was applied last.
   *
   * @param file its text, as in the stored configuration
   * @param inputs the digest of the local files that it refers to
   */
  public record Applied(String file, String inputs) {}

  /** What stays off after a failure, until a person resumes it. */
  public enum Halt {
    NONE,
    MAINTENANCE,
    ALL
  }

  public Logbook {
    entries = List.copyOf(entries);
    retired = Set.copyOf(retired);
    updated = Map.copyOf(updated);
  }

  public boolean exists() {
    return !applied.file().isEmpty();
  }

  public Optional<Entry> unfinished() {
    return last(Outcome.UNFINISHED);
  }

  /**
   * The changes to resume. A replacement that has not retired its node is decided again instead.
   */
  public List<Change> pending() {
    return unfinished().stream()
        .flatMap(entry -> entry.changes().stream())
        .filter(change -> change.kind() != Kind.REPLACE || retired.contains(change.node()))
        .toList();
  }

  /** How many actions of these kinds have started after {@code time}. */
  public long startedSince(Instant time, Kind... kinds) {
    return entries.stream().filter(entry -> entry.has(kinds) && entry.at().isAfter(time)).count();
  }

  /** The replacements that an unfinished upgrade keeps from being stored, possibly for days. */
  public List<Change> repairedDuringUpgrade() {
    return unfinished().filter(entry -> entry.has(Kind.UPGRADE)).isEmpty()
        ? List.of()
        : pending().stream().filter(change -> change.kind() == Kind.REPLACE).toList();
  }

  /**
   * The replacements that have retired their nodes, and have started after {@code time}; oldest
   * first.
   */
  public List<Change> replacementsSince(Instant time) {
    return entries.stream()
        .filter(entry -> entry.at().isAfter(time))
        .flatMap(
            entry -> (entry.outcome() == Outcome.UNFINISHED ? pending() : entry.changes()).stream())
        .filter(change -> change.kind() == Kind.REPLACE)
        .toList();
  }

  /** The earliest time at which an unfinished action is tried again after a failure. */
  public Instant nextAttempt() {
    // The sequence is at least the time of the last write.
    return unfinished()
        .filter(entry -> entry.attempts() > 0 && !entry.detail().isEmpty())
        .map(entry ->
            Instant.ofEpochMilli(sequence)
                .plus(Duration.ofMinutes(entry.attempts() < ATTEMPTS ? 1 : 30)))
        .orElse(Instant.MIN);
  }

  /** Records the start of an action, or another attempt of the unfinished one. */
  public Logbook start(List<Change> changes, Instant now) {
    Optional<Entry> resumed =
        unfinished().filter(entry -> !pending().isEmpty() || entry.changes().equals(changes));
    if (resumed.isPresent()) {
      // The daily limits count a replacement from the time of its entry.
      boolean isNew =
          pending().isEmpty()
              || changes.stream()
                  .anyMatch(
                      change -> change.kind() == Kind.REPLACE && !retired.contains(change.node()));
      return withLast(
          new Entry(
              isNew ? now : resumed.get().at(),
              changes,
              Outcome.UNFINISHED,
              resumed.get().attempts() + 1,
              ""),
          halt);
    }
    List<Entry> all = withRoom(withdraw().entries, changes);
    all.add(new Entry(now, changes, Outcome.UNFINISHED, 1, ""));
    return new Logbook(sequence, applied, all, retired, updated, halt);
  }

  private static List<Entry> withRoom(List<Entry> entries, List<Change> changes) {
    List<Entry> all = new ArrayList<>(entries);
    List<Entry> alike =
        all.stream()
            .filter(entry -> entry.changes().getFirst().kind() == changes.getFirst().kind())
            .toList();
    if (alike.size() >= KEPT) {
      all.remove(alike.getFirst());
    }
    return all;
  }

  /**
   * Records the end of a scaling action. Such an action is never unfinished, because the labels of
   * its servers show what is left. An action that will be tried again stays the last entry.
   */
  public Logbook scaled(List<Change> changes, Optional<String> failure, Instant now) {
    List<Entry> all = withRoom(entries, changes);
    all.add(
        all.size() - (unfinished().or(this::harmlessFailure).isPresent() ? 1 : 0),
        new Entry(
            now,
            changes,
            failure.isPresent() ? Outcome.FAILED : Outcome.DONE,
            0,
            failure.orElse("")));
    return new Logbook(sequence, applied, all, retired, updated, halt);
  }

  /** The same with another text of the applied configuration. */
  public Logbook applying(String file) {
    return new Logbook(
        sequence, new Applied(file, applied.inputs()), entries, retired, updated, halt);
  }

  /**
   * Forgets an unfinished action that has changed no node, so that it does not count toward a
   * limit.
   */
  public Logbook withdraw() {
    return unfinished().isEmpty()
        ? this
        : new Logbook(
            sequence, applied, entries.subList(0, entries.size() - 1), retired, updated, halt);
  }

  /**
   * From now on, the replacements among {@code changes} are finished even if their machines return.
   */
  public Logbook retire(List<Change> changes) {
    Set<String> all = new HashSet<>(retired);
    changes.stream()
        .filter(change -> change.kind() == Kind.REPLACE)
        .forEach(change -> all.add(change.node()));
    return new Logbook(sequence, applied, entries, all, updated, halt);
  }

  public Logbook finish() {
    Entry entry = entries.getLast();
    Map<String, Instant> times = new HashMap<>(updated);
    Change.find(entry.changes(), Kind.UPDATE_OS)
        .ifPresent(change -> times.put(change.node(), entry.at()));
    return new Logbook(sequence, applied, entries, retired, times, halt)
        .withLast(entry.with(Outcome.DONE, ""), halt);
  }

  /** The action resumes later, and this attempt does not count. */
  public Logbook suspend(String why) {
    return withLast(entries.getLast().with(Outcome.UNFINISHED, why), halt);
  }

  /**
   * Records a run that has stopped by its own decision. The action is forgotten if it has changed
   * no node, and a replacement is forgotten if it has not retired its node.
   */
  public Logbook postpone(String why, boolean hasUpgradedNode) {
    Entry entry = entries.getLast();
    if (entry.has(Kind.REPLACE) && !pending().isEmpty()) {
      return withLast(new Entry(entry.at(), pending(), Outcome.UNFINISHED, 1, ""), halt);
    }
    return hasUpgradedNode ? suspend(why) : withdraw();
  }

  /**
   * A replacement is tried until it succeeds. Address changes get a few attempts, because hosts
   * that are still booting can make them fail. A failed upgrade stops only maintenance.
   *
   * @param isRepair whether the run has left an unfinished upgrade alone
   */
  public Logbook fail(String why, boolean isRepair) {
    Entry entry = entries.getLast();
    if (entry.has(Kind.UPGRADE) && !isRepair) {
      return withLast(entry.with(Outcome.UNFINISHED, why), Halt.MAINTENANCE);
    }
    if (entry.has(Kind.REPLACE)) {
      return pending().isEmpty()
          ? withdraw()
          : withLast(
              new Entry(entry.at(), pending(), Outcome.UNFINISHED, entry.attempts(), why), halt);
    }
    if (entry.has(Kind.PREPARE, Kind.UPDATE_OS)) {
      return failMaintenance(why);
    }
    return entry.attempts() < ATTEMPTS ? this : withLast(entry.with(Outcome.FAILED, why), Halt.ALL);
  }

  /** Why the unfinished action must not start again; empty if it may. */
  public Optional<String> whyHopeless(boolean isRepair) {
    return unfinished()
        .filter(entry ->
            entry.attempts() >= ATTEMPTS
                && !entry.has(Kind.REPLACE)
                && !(isRepair && entry.has(Kind.UPGRADE)))
        .map(entry -> "it was interrupted " + entry.attempts() + " times");
  }

  /** Records a failure after which repairs are still safe. */
  public Logbook failMaintenance(String why) {
    return withLast(entries.getLast().with(Outcome.FAILED, why), Halt.MAINTENANCE);
  }

  /** Records failed maintenance that has changed nothing. It is decided again after a delay. */
  public Logbook failHarmlessly(String why) {
    Entry entry = entries.getLast();
    return withLast(new Entry(entry.at(), entry.changes(), Outcome.FAILED, 1, why), halt);
  }

  /** Whether maintenance still waits after {@link #failHarmlessly}. */
  public boolean delaysMaintenance(Instant now) {
    return harmlessFailure()
        .filter(entry -> now.isBefore(entry.at().plus(RETRY_DELAY)))
        .isPresent();
  }

  private Optional<Entry> harmlessFailure() {
    return last(Outcome.FAILED).filter(entry -> entry.attempts() > 0);
  }

  /**
   * Whether {@code changes} add repairs to an unfinished upgrade, or such a run was interrupted.
   * The upgrade itself waits then.
   */
  public boolean repairsDuringUpgrade(List<Change> changes) {
    return unfinished()
        .filter(entry ->
            entry.has(Kind.UPGRADE)
                && (!entry.changes().equals(changes)
                    || (entry.attempts() > 0 && entry.has(Kind.MOVE, Kind.REPLACE))))
        .isPresent();
  }

  /** Whether the history has a finished action with this change. */
  public boolean hasDone(Predicate<Change> change) {
    return entries.stream()
        .anyMatch(
            entry -> entry.outcome() == Outcome.DONE && entry.changes().stream().anyMatch(change));
  }

  /**
   * Ends a halt, and the wait after a failure. A failed repair or upgrade continues where it
   * stopped.
   */
  public Logbook resume() {
    if (!nextAttempt().equals(Instant.MIN)) {
      Entry entry = entries.getLast();
      return withLast(new Entry(entry.at(), entry.changes(), Outcome.UNFINISHED, 1, ""), Halt.NONE);
    }
    return last(Outcome.FAILED)
        .filter(_ -> halt == Halt.ALL)
        .map(failed -> failed.with(Outcome.UNFINISHED, ""))
        .or(() -> harmlessFailure().map(failed -> failed.with(Outcome.FAILED, failed.detail())))
        .map(entry -> withLast(entry, Halt.NONE))
        .orElseGet(() -> new Logbook(sequence, applied, entries, retired, updated, Halt.NONE));
  }

  /** Records an applied configuration. A name that is a node again is no longer retired. */
  public Logbook storing(Applied configuration, Predicate<String> isNode) {
    Map<String, Instant> times = new HashMap<>(updated);
    times.keySet().removeIf(isNode.negate());
    return new Logbook(
        sequence,
        configuration,
        entries,
        retired.stream().filter(isNode.negate()).collect(Collectors.toSet()),
        times,
        halt);
  }

  /** A person has applied another configuration, which an earlier action must not override. */
  public Logbook takenOver() {
    return unfinished()
        .or(() -> last(Outcome.FAILED).filter(_ -> halt == Halt.ALL))
        .or(this::harmlessFailure)
        .map(entry -> withLast(entry.with(Outcome.CANCELED, entry.detail()), halt))
        .orElse(this);
  }

  /** The alert for a halt. */
  public Optional<Problem> failure() {
    if (halt == Halt.NONE) {
      return Optional.empty();
    }
    String cause =
        entries.reversed().stream()
            .filter(entry ->
                (entry.outcome() != Outcome.UNFINISHED || entry.has(Kind.UPGRADE))
                    && !entry.detail().isEmpty()
                    && !Change.scales(entry.changes()))
            .findFirst()
            .map(
                entry -> "it could not " + Change.describe(entry.changes()) + ": " + entry.detail())
            .orElse("an action has failed");
    return Optional.of(
        Problem.warning(
            LogbookError.AUTOPILOT_STOPPED,
            "autopilot",
            "has stopped %s, because %s"
                .formatted(halt == Halt.ALL ? "all actions" : "maintenance", cause),
            Message.of("Fix the cause, then run %s.", mainstay("autopilot resume"))));
  }

  /** The warning for an action that is running, will resume or will be tried again. */
  public Optional<Problem> progress() {
    return unfinished()
        .filter(_ -> !pending().isEmpty())
        .map(entry ->
            Problem.warning(
                LogbookError.AUTOPILOT_UNFINISHED,
                "autopilot",
                "has started to %s, and has not finished%s"
                    .formatted(
                        Change.describe(entry.changes()),
                        entry.detail().isEmpty() ? "" : ": " + entry.detail()),
                Message.of(
                    "Let autopilot continue. To finish it yourself, run %s and then %s.",
                    mainstay("autopilot update-file"), mainstay("apply"))))
        .or(() -> harmlessFailure().map(Logbook::retryWarning));
  }

  private static Problem retryWarning(Entry entry) {
    return Problem.warning(
        LogbookError.AUTOPILOT_UNFINISHED,
        "autopilot",
        "could not %s, and will try again: %s"
            .formatted(Change.describe(entry.changes()), entry.detail()),
        "No package was changed. If this warning stays, fix the cause that it names.");
  }

  public Logbook numbered(long other) {
    return new Logbook(other, applied, entries, retired, updated, halt);
  }

  private Optional<Entry> last(Outcome outcome) {
    return entries.reversed().stream().findFirst().filter(entry -> entry.outcome() == outcome);
  }

  private Logbook withLast(Entry entry, Halt other) {
    List<Entry> all = new ArrayList<>(entries);
    all.set(all.size() - 1, entry);
    return new Logbook(sequence, applied, all, retired, updated, other);
  }
}
