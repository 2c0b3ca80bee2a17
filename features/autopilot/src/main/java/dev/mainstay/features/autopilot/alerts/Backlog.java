package dev.mainstay.features.autopilot.alerts;

import dev.mainstay.cluster.logbook.Entry;
import dev.mainstay.cluster.status.ClusterStatus;
import dev.mainstay.model.autopilot.Change;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Mutable: compares the checks of a cluster with the ledger, and words the messages that are due.
 */
final class Backlog {
  /** How long a problem must last, or be gone, before it is reported. */
  private static final Duration GRACE = Duration.ofSeconds(25);

  /** A run causes problems itself, for example while it reboots a node. */
  private static final Duration GRACE_DURING_RUN = Duration.ofMinutes(15);

  /** This process may have been suspended while another one reported. */
  private static final Duration STALE = Duration.ofMinutes(5);

  /** With one more line and a heading, the text stays below the limit of a message. */
  private static final int FULL = 900;

  private final String cluster;
  private final Map<String, Instant> newSince = new HashMap<>();
  private final Map<String, Instant> goneSince = new HashMap<>();
  private Optional<Findings> latest = Optional.empty();
  private Instant lastRun = Instant.MIN;

  /** A message, and the ledger after its delivery. */
  record Notice(String event, String text, Ledger ledger) {}

  Backlog(String cluster) {
    this.cluster = cluster;
  }

  /** Records that a run holds the cluster lock. */
  void noteRun(Instant now) {
    lastRun = now;
  }

  void add(Findings findings, Ledger ledger) {
    latest = Optional.of(findings);
    track(newSince, unreported(findings, ledger), findings.at());
    track(goneSince, ended(findings, ledger), findings.at());
  }

  private static void track(Map<String, Instant> since, Stream<Alert> alerts, Instant now) {
    Set<String> keys = alerts.map(Alert::key).collect(Collectors.toSet());
    since.keySet().retainAll(keys);
    keys.forEach(key -> since.putIfAbsent(key, now));
  }

  /** A warning that has become an error is reported again. */
  private static Stream<Alert> unreported(Findings findings, Ledger ledger) {
    return findings.alerts().stream()
        .filter(alert -> {
          Alert known = ledger.open().get(alert.key());
          return known == null || (alert.isError() && !known.isError());
        });
  }

  private Stream<Alert> ended(Findings findings, Ledger ledger) {
    return ledger.open().values().stream()
        .filter(alert -> !isDuringRun(findings) && findings.showsEndOf(alert));
  }

  /** The cluster needs a moment to settle after a run. */
  private boolean isDuringRun(Findings findings) {
    return lastRun.isAfter(findings.at().minus(GRACE));
  }

  /** Whether a change waits for another check to confirm it. */
  boolean isUnconfirmed() {
    return latest
        .filter(findings -> !isExplainedByRun(findings))
        .filter(findings ->
            Stream.concat(newSince.values().stream(), goneSince.values().stream())
                .anyMatch(since -> since.plus(GRACE).isAfter(findings.at())))
        .isPresent();
  }

  /** A run may degrade the cluster until that counts as a problem. */
  boolean isHealthy(Findings findings) {
    return findings.state() == ClusterStatus.State.HEALTHY
        || (findings.state() == ClusterStatus.State.DEGRADED
            && isDuringRun(findings)
            && findings.alerts().stream()
                .filter(Alert::isError)
                .allMatch(
                    alert -> newSince.containsKey(alert.key()) && !isConfirmed(alert, findings)));
  }

  private boolean isConfirmed(Alert alert, Findings findings) {
    return hasLasted(
        newSince, alert, isExplainedByRun(findings) ? GRACE_DURING_RUN : GRACE, findings);
  }

  private boolean isExplainedByRun(Findings findings) {
    return isDuringRun(findings) && Findings.isUp(findings.state());
  }

  private static boolean hasLasted(
      Map<String, Instant> since, Alert alert, Duration time, Findings findings) {
    return !since.getOrDefault(alert.key(), findings.at()).plus(time).isAfter(findings.at());
  }

  /** The most urgent message. */
  Optional<Notice> next(Ledger ledger, Instant now) {
    return latest
        .filter(findings -> findings.at().plus(STALE).isAfter(now))
        .flatMap(findings ->
            notice(
                    "Cluster %s is %s. New problems:".formatted(cluster, findings.state().word()),
                    unreported(findings, ledger).filter(alert -> isConfirmed(alert, findings)),
                    ledger::opening)
                .or(() -> action(findings, ledger))
                .or(() ->
                    notice(
                        "Cluster %s is %s. These problems have ended:"
                            .formatted(cluster, findings.state().word()),
                        ended(findings, ledger)
                            .filter(alert -> hasLasted(goneSince, alert, GRACE, findings)),
                        ledger::closing)));
  }

  /** One message has one event. The other alerts wait for the next one. */
  private static Optional<Notice> notice(
      String heading, Stream<Alert> due, Function<List<Alert>, Ledger> record) {
    List<Alert> batch = new ArrayList<>();
    StringBuilder text = new StringBuilder(heading);
    due.sorted(Comparator.comparing(Alert::isError).reversed().thenComparing(Alert::key))
        .forEachOrdered(alert -> {
          if (batch.isEmpty()
              || (text.length() < FULL && alert.event().equals(batch.getFirst().event()))) {
            batch.add(alert);
            text.append(alert.isError() ? "\nerror: " : "\nwarning: ").append(alert.line());
          }
        });
    return batch.stream()
        .findFirst()
        .map(first -> new Notice(first.event(), text.toString(), record.apply(batch)));
  }

  private Optional<Notice> action(Findings findings, Ledger ledger) {
    return findings.history().stream()
        .filter(entry ->
            entry.outcome() == Entry.Outcome.DONE
                && !Change.scales(entry.changes())
                && entry.at().isAfter(ledger.actionsUntil()))
        .findFirst()
        .map(entry ->
            new Notice(
                Alert.AUTOPILOT,
                "Autopilot has finished an action in cluster %s: %s."
                    .formatted(cluster, Change.describe(entry.changes())),
                ledger.withActionsUntil(entry.at())));
  }
}
