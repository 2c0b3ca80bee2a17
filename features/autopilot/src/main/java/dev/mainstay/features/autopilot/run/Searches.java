package dev.mainstay.features.autopilot.run;

import dev.mainstay.cluster.discovery.FindNodes;
import dev.mainstay.features.autopilot.AutopilotError;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.file.AutopilotKeys;
import dev.mainstay.ssh.Hosts;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Mutable: limits where and how often autopilot searches. The pause grows while the same machines
 * stay missing.
 */
public final class Searches {
  private static final FindNodes.Found NOTHING = new FindNodes.Found(Map.of(), Map.of());
  private static final Duration LONGEST_PAUSE = Duration.ofMinutes(5);

  private final Predicate<Cidr> isAllowed;
  private List<NodeSpec> missing = List.of();
  private Map<NodeName, Problem> inconclusive = Map.of();
  private Instant since = Instant.MIN;
  private Instant next = Instant.MIN;

  public Searches(Predicate<Cidr> isAllowed) {
    this.isAllowed = isAllowed;
  }

  /** The warning for a range that this instance may not search. */
  public Optional<Problem> refusal(ClusterSpec spec) {
    return spec.get(AutopilotKeys.AUTOPILOT).ranges().stream()
        .filter(isAllowed.negate())
        .findFirst()
        .map(range ->
            Problem.warning(
                AutopilotError.AUTOPILOT_RANGE_NOT_ALLOWED,
                "autopilot.addresses",
                "the console may not search " + range,
                "Ask an admin to allow the range. Until then, autopilot replaces no node."));
  }

  FindNodes.Found find(
      Hosts hosts,
      ClusterSpec spec,
      ClusterSpec file,
      Set<NodeName> names,
      boolean isUrgent,
      Instant now)
      throws InterruptedException {
    List<NodeSpec> machines =
        spec.machines().stream().filter(machine -> names.contains(machine.name())).toList();
    if (!labels(machines).equals(labels(missing))) {
      missing = machines;
      since = now;
      next = now;
    }
    if (machines.isEmpty()) {
      return NOTHING;
    }
    if (!isUrgent && now.isBefore(next)) {
      return new FindNodes.Found(Map.of(), inconclusive);
    }
    FindNodes.Found found =
        new FindNodes(hosts)
            .search(
                spec,
                machines,
                file.machines().stream().filter(machine -> names.contains(machine.name())).toList(),
                spec.get(AutopilotKeys.AUTOPILOT).ranges().stream().filter(isAllowed).toList());
    Map<NodeName, Problem> problems = new HashMap<>(found.inconclusive());
    refusal(spec)
        .ifPresent(problem ->
            names.stream()
                .filter(name -> !found.addresses().containsKey(name))
                .forEach(name -> problems.putIfAbsent(name, problem)));
    inconclusive = problems;
    next =
        now.plus(
            Collections.min(List.of(Duration.between(since, now).dividedBy(2), LONGEST_PAUSE)));
    return new FindNodes.Found(found.addresses(), problems);
  }

  private static List<String> labels(List<NodeSpec> machines) {
    return machines.stream().map(NodeSpec::label).toList();
  }
}
