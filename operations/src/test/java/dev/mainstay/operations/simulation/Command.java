package dev.mainstay.operations.simulation;

import dev.mainstay.cluster.changes.PlanChanges;
import dev.mainstay.cluster.nodes.gate.Consent.Level;
import dev.mainstay.model.NodeName;
import dev.mainstay.operations.ApplyRequest;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** One {@code mainstay apply}. At the level {@code REVIEWED}, a person approves each plan. */
record Command(ClusterText file, Level level, Set<String> removed, Set<String> replaced) {
  static Command of(ClusterText file, Level level) {
    return new Command(file, level, Set.of(), Set.of());
  }

  Command removing(String... nodes) {
    return new Command(file, level, Set.of(nodes), replaced);
  }

  Command replacing(String... nodes) {
    return new Command(file, level, removed, Set.of(nodes));
  }

  boolean names(String node) {
    return removed.contains(node) || replaced.contains(node);
  }

  ApplyRequest request() {
    // Simulated pods do not need time to start.
    return new ApplyRequest(
        new PlanChanges.Wishes(names(replaced), Duration.ZERO, Set.of()),
        names(removed),
        List.of());
  }

  private static Set<NodeName> names(Set<String> nodes) {
    return nodes.stream().map(NodeName::new).collect(Collectors.toSet());
  }
}
