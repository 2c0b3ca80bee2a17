package dev.mainstay.cluster.nodes.drain;

import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.PlanError;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.engine.Plan;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.KubernetesName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Finds, before a run starts, the pods that a drain cannot evict because of a PodDisruptionBudget.
 * It follows the rules of the eviction API:
 * https://kubernetes.io/docs/concepts/scheduling-eviction/api-eviction/
 */
public record FindBlockingBudgets(Hosts hosts) {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration DEADLINE = Duration.ofMinutes(1);
  private static final int PODS_SHOWN = 3;

  /** A warning for each budget that blocks a drain in {@code plan}, per node. */
  public List<Problem> find(ClusterSpec spec, ClusterFacts facts, Plan<Action> plan) {
    List<String> drained =
        plan.steps().stream()
            .flatMap(step -> step.action().drains().stream())
            .map(spec::kubernetesName)
            .map(KubernetesName::value)
            .distinct()
            .toList();
    List<NodeSpec> masters = Observe.ready(spec, facts.hosts());
    return drained.isEmpty() || masters.isEmpty()
        ? List.of()
        : new Queries(hosts)
            .run(masters.getFirst(), "nodes/drain/budgets", drained, DEADLINE)
            .map(FindBlockingBudgets::problems)
            .orElse(
                List.of(
                    Queries.unchecked("cluster", "whether PodDisruptionBudgets block a drain")));
  }

  /** The reason why pods on a node cannot be evicted. */
  private record Obstacle(String node, String reason, String advice) {}

  /** Reads what {@code budgets.sh} printed: pure. */
  static List<Problem> problems(String output) {
    Map<String, List<JsonNode>> budgets = new HashMap<>();
    Map<Obstacle, List<String>> blocked = new LinkedHashMap<>();
    for (String line : output.lines().toList()) {
      String[] words = line.split(" ", 7);
      if (words[0].equals("budgets") && words.length == 2) {
        for (JsonNode budget : JSON.readTree(Base64.getDecoder().decode(words[1])).path("items")) {
          budgets
              .computeIfAbsent(
                  budget.at("/metadata/namespace").asString(""), _ -> new ArrayList<>())
              .add(budget);
        }
      } else if (words[0].equals("pod")
          && words.length == 7
          // a drain leaves these pods where they are
          && !Set.of("=DaemonSet", "=Node").contains(words[5])) {
        JsonNode labels = JSON.readTree(words[6].isBlank() ? "{}" : words[6]);
        List<JsonNode> its =
            budgets.getOrDefault(words[2], List.of()).stream()
                .filter(budget -> selects(budget.at("/spec/selector"), labels))
                .toList();
        obstacle(words[1].split("[.]", 2)[0], its, words[4].equals("=True"))
            .ifPresent(obstacle ->
                blocked
                    .computeIfAbsent(obstacle, _ -> new ArrayList<>())
                    .add(words[2] + "/" + words[3]));
      }
    }
    List<Problem> problems = new ArrayList<>();
    blocked.forEach((obstacle, pods) ->
        problems.add(
            Problem.warning(
                PlanError.DRAIN_BLOCKED_BY_BUDGET,
                obstacle.node(),
                "the node cannot be drained: %s. Affected pods: %s%s"
                    .formatted(
                        obstacle.reason(),
                        String.join(", ", pods.subList(0, Math.min(PODS_SHOWN, pods.size()))),
                        pods.size() > PODS_SHOWN
                            ? " and " + (pods.size() - PODS_SHOWN) + " more"
                            : ""),
                obstacle.advice())));
    return problems;
  }

  private static Optional<Obstacle> obstacle(String node, List<JsonNode> budgets, boolean isReady) {
    if (budgets.isEmpty()) {
      return Optional.empty();
    }
    String names =
        budgets.stream()
            .map(one ->
                one.at("/metadata/namespace").asString("")
                    + "/"
                    + one.at("/metadata/name").asString(""))
            .collect(Collectors.joining(" and "));
    if (budgets.size() > 1) {
      return Optional.of(
          new Obstacle(
              node,
              "the PodDisruptionBudgets "
                  + names
                  + " select the same pods, which prevents their eviction",
              "Make sure that only one PodDisruptionBudget selects these pods."));
    }
    JsonNode budget = budgets.getFirst();
    int healthy = budget.at("/status/currentHealthy").asInt(0);
    int required = budget.at("/status/desiredHealthy").asInt(0);
    int expected = budget.at("/status/expectedPods").asInt(0);
    boolean mayEvictUnhealthy =
        budget.at("/spec/unhealthyPodEvictionPolicy").asString("").equals("AlwaysAllow")
            || (healthy >= required && required > 0);
    if (budget.at("/status/disruptionsAllowed").asInt(0) > 0 || (!isReady && mayEvictUnhealthy)) {
      return Optional.empty();
    }
    return Optional.of(
        new Obstacle(
            node,
            "the PodDisruptionBudget %s allows no eviction (%d of %d pods are healthy, and it requires %d)"
                .formatted(names, healthy, expected, required),
            required < expected
                ? "Repair the unhealthy pods, or relax the PodDisruptionBudget."
                : "Add a replica, or relax the PodDisruptionBudget."));
  }

  /** A missing selector selects no pod, and an empty one selects all. */
  private static boolean selects(JsonNode selector, JsonNode labels) {
    return selector.isObject()
        && selector.path("matchLabels").properties().stream()
            .allMatch(label -> label.getValue().equals(labels.path(label.getKey())))
        && selector.path("matchExpressions").valueStream().allMatch(term -> holds(term, labels));
  }

  private static boolean holds(JsonNode term, JsonNode labels) {
    JsonNode value = labels.path(term.path("key").asString(""));
    boolean isListed = term.path("values").valueStream().anyMatch(value::equals);
    return switch (term.path("operator").asString("")) {
      case "In" -> isListed;
      case "NotIn" -> !isListed;
      case "Exists" -> !value.isMissingNode();
      case "DoesNotExist" -> value.isMissingNode();
      default -> false;
    };
  }
}
