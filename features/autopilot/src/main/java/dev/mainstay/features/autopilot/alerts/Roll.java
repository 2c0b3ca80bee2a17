package dev.mainstay.features.autopilot.alerts;

import dev.mainstay.model.NodeName;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What the masters that responded know about alerts.
 *
 * @param instances the ranks of the instances that are running; the lowest one reports
 * @param ledgers the copy on each of these masters
 */
record Roll(
    boolean hasMajority, Set<String> instances, Map<NodeName, Ledger> ledgers, boolean isLocked) {
  Ledger newest() {
    return ledgers.values().stream()
        .max(Comparator.comparingLong(Ledger::sequence))
        .orElse(Ledger.NONE);
  }

  /** The masters whose copy is not {@code ledger}, such as a new one. */
  Set<NodeName> missing(Ledger ledger) {
    return ledgers.keySet().stream()
        .filter(master -> !ledger.equals(ledgers.get(master)))
        .collect(Collectors.toSet());
  }
}
