package dev.mainstay.cluster.nodes.drain;

import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.PlanError;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.engine.Plan;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Finds, before a run starts, the pods that block a drain because no controller would recreate
 * them.
 */
public record FindLonePods(Hosts hosts) {
  private static final Duration SHORT = Duration.ofSeconds(30);

  /** A warning for each node that {@code plan} drains and that has such pods. */
  public List<Problem> find(ClusterSpec spec, ClusterFacts facts, Plan<Action> plan)
      throws InterruptedException {
    Map<String, String> drained = new TreeMap<>();
    plan.steps().stream()
        .flatMap(step -> step.action().drains().stream())
        .forEach(node -> drained.put(spec.kubernetesName(node).value(), node.name().value()));
    List<NodeSpec> masters = Observe.ready(spec, facts.hosts());
    if (drained.isEmpty() || masters.isEmpty()) {
      return List.of();
    }
    Optional<String> said =
        new Queries(hosts)
            .run(masters.getFirst(), "nodes/drain/lone-pods", List.copyOf(drained.keySet()), SHORT);
    if (said.isEmpty()) {
      return List.of(
          Queries.unchecked("cluster", "whether pods without a controller block a drain"));
    }
    return said
        .get()
        .lines()
        .map(line -> line.split(" ", 2))
        .collect(
            Collectors.groupingBy(
                words -> words[0],
                TreeMap::new,
                Collectors.mapping(words -> words[1], Collectors.joining(", "))))
        .entrySet()
        .stream()
        .map(entry ->
            Problem.warning(
                PlanError.PODS_WITHOUT_CONTROLLER,
                drained.getOrDefault(entry.getKey(), entry.getKey()),
                "the drain will be blocked by pods that have no controller: " + entry.getValue(),
                "Without a controller, nothing would recreate these pods on another node. Delete"
                    + " them, or run them in a Deployment."))
        .toList();
  }
}
