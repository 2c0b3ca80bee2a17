package dev.mainstay.controller.report;

import static java.util.Objects.requireNonNullElse;

import dev.mainstay.controller.host.Host;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Mutable and thread-safe: counts failed work, and logs each kind of failure once. */
public final class Failures {
  /** A kind of work that fails and succeeds in turns is logged again after this time. */
  private static final long QUIET_MILLIS = 600_000;

  private static final int LONGEST_MESSAGE = 300;

  private record Key(Work work, String node) {}

  private record Failing(long since, String message) {}

  private final Host host;
  private final Map<Key, Failing> failing = new LinkedHashMap<>();
  private final Map<Work, Long> counts = new EnumMap<>(Work.class);
  private final Map<Work, Long> loggedAt = new EnumMap<>(Work.class);
  private final Set<Work> logged = EnumSet.noneOf(Work.class);

  public Failures(Host host) {
    this.host = host;
  }

  /**
   * Runs {@code action}, and returns whether it has succeeded.
   *
   * @param node the short name of the node that it is about, or an empty text
   */
  public boolean attempt(Work work, String node, Runnable action) {
    try {
      action.run();
    } catch (RuntimeException failure) {
      failed(new Key(work, node), requireNonNullElse(failure.getMessage(), failure.toString()));
      return false;
    }
    succeeded(work, node);
    return true;
  }

  public synchronized void succeeded(Work work, String node) {
    if (!failing.isEmpty()
        && failing.remove(new Key(work, node)) != null
        && failing.keySet().stream().noneMatch(key -> key.work() == work)
        && logged.remove(work)) {
      host.log("The controller can " + work.phrase() + " again.");
    }
  }

  /** Forgets the failures of work that is no longer needed. */
  public synchronized void forget(String node, Set<Work> kinds) {
    failing.keySet().removeIf(key -> key.node().equals(node) && kinds.contains(key.work()));
    logged.removeIf(work -> failing.keySet().stream().noneMatch(key -> key.work() == work));
  }

  private synchronized void failed(Key key, String cause) {
    long now = host.uptime();
    String line = cause.strip().replace('\n', ' ');
    String message =
        line.length() > LONGEST_MESSAGE ? line.substring(0, LONGEST_MESSAGE) + "..." : line;
    failing.merge(
        key, new Failing(now, message), (first, _) -> new Failing(first.since(), message));
    counts.merge(key.work(), 1L, Long::sum);
    if (!logged.contains(key.work())
        && now - loggedAt.getOrDefault(key.work(), now - QUIET_MILLIS) >= QUIET_MILLIS) {
      logged.add(key.work());
      loggedAt.put(key.work(), now);
      host.log(
          "The controller failed to %s%s: %s"
              .formatted(
                  key.work().phrase(),
                  key.node().isEmpty() ? "" : " (" + key.node() + ")",
                  message));
    }
  }

  /** The work whose last attempt has failed. */
  public synchronized List<Report.Failure> current() {
    long now = host.uptime();
    return failing.entrySet().stream()
        .map(one ->
            new Report.Failure(
                one.getKey().work(),
                one.getKey().node(),
                (now - one.getValue().since()) / 1000,
                one.getValue().message()))
        .toList();
  }

  public synchronized Map<Work, Long> counts() {
    return new EnumMap<>(counts);
  }
}
