package dev.mainstay.features.autopilot.alerts;

import dev.mainstay.model.Problem;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What the webhook has received. Each master has a copy, so any instance can continue.
 *
 * @param sequence the copy with the highest one is current
 * @param open the problems whose end it has not received, by their keys
 * @param actionsUntil the start of the newest action that needs no message
 * @param failures why the last request to a target has failed
 */
record Ledger(
    long sequence, Map<String, Alert> open, Instant actionsUntil, Map<Target, String> failures) {
  static final Ledger NONE = new Ledger(0, Map.of(), Instant.EPOCH, Map.of());

  Ledger {
    open = Map.copyOf(open);
    failures = Map.copyOf(failures);
  }

  /** The time orders a write after an earlier one that reached only a minority. */
  Ledger after(Ledger previous, Instant now) {
    return new Ledger(
        Math.max(previous.sequence + 1, now.toEpochMilli()), open, actionsUntil, failures);
  }

  Ledger opening(List<Alert> alerts) {
    Map<String, Alert> next = new HashMap<>(open);
    alerts.forEach(alert -> next.put(alert.key(), alert));
    return new Ledger(sequence, next, actionsUntil, failures);
  }

  Ledger closing(List<Alert> alerts) {
    Map<String, Alert> next = new HashMap<>(open);
    alerts.forEach(alert -> next.remove(alert.key()));
    return new Ledger(sequence, next, actionsUntil, failures);
  }

  Ledger withActionsUntil(Instant time) {
    return new Ledger(sequence, open, time, failures);
  }

  /** The warnings for the failed requests to {@code targets}. */
  List<Problem> problems(List<Target> targets) {
    return targets.stream()
        .flatMap(target -> Optional.ofNullable(failures.get(target)).map(target::failure).stream())
        .map(Problem::asWarning)
        .toList();
  }

  Ledger withResult(Target target, Optional<String> failure) {
    Map<Target, String> next = new HashMap<>(failures);
    next.compute(target, (_, _) -> failure.orElse(null));
    return new Ledger(sequence, open, actionsUntil, next);
  }
}
