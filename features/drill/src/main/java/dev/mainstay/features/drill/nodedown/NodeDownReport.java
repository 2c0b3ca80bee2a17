package dev.mainstay.features.drill.nodedown;

import dev.mainstay.model.Failure;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The result of a node-down drill. All times count from the injection of the fault.
 *
 * @param measured when the measurement ended
 * @param declaredDead when the masters declared the target dead; empty if that was not observed
 * @param fenced when they confirmed that it is off; empty if that was not observed
 * @param broken the failures after the injection, the root cause first
 */
public record NodeDownReport(
    NodeDownPlan plan,
    Instant began,
    Duration measured,
    Optional<Duration> declaredDead,
    Optional<Duration> fenced,
    List<Impact> rows,
    List<Failure> broken) {
  public NodeDownReport {
    rows = List.copyOf(rows);
    broken = List.copyOf(broken);
  }

  NodeDownReport with(List<Failure> failures) {
    return new NodeDownReport(plan, began, measured, declaredDead, fenced, rows, failures);
  }
}
