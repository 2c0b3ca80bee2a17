package dev.mainstay.operations.simulation;

import dev.mainstay.cluster.changes.RunOptions;
import dev.mainstay.cluster.gate.Consent.Level;
import dev.mainstay.model.NodeName;
import dev.mainstay.operations.ApplyRequest;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;

/** One {@code mainstay apply}. At the level {@code REVIEWED}, a person approves each plan. */
record Command(
    ClusterText file,
    Level level,
    Set<String> removed,
    Set<String> replaced,
    Set<String> accepted) {
  static Command of(ClusterText file, Level level) {
    return new Command(file, level, Set.of(), Set.of(), Set.of());
  }

  Command removing(String... nodes) {
    return new Command(file, level, Set.of(nodes), replaced, accepted);
  }

  Command replacing(String... nodes) {
    return new Command(file, level, removed, Set.of(nodes), accepted);
  }

  Command accepting(String... losses) {
    return new Command(file, level, removed, replaced, Set.of(losses));
  }

  /** Whether its options accept the loss of all data on {@code machine}. */
  boolean acceptsLossOf(World.Machine machine) {
    return machine.data.stream()
        .map(data -> data.contains("disk") ? machine.node + ":disks" : data.replaceFirst(".* ", ""))
        .allMatch(accepted::contains);
  }

  boolean names(String node) {
    return removed.contains(node) || replaced.contains(node);
  }

  ApplyRequest request() {
    // Simulated pods do not need time to start.
    return new ApplyRequest(
        RunOptions.NONE
            .replacing(names(replaced))
            .removing(names(removed))
            .drainingFor(Duration.ZERO)
            .acceptingLosses(accepted));
  }

  private static Set<NodeName> names(Set<String> nodes) {
    return nodes.stream().map(NodeName::new).collect(Collectors.toSet());
  }
}
