package dev.mainstay.cluster.nodes.drain;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiLists;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.PlanError;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.controller.api.DisruptionBudget;
import dev.mainstay.engine.Plan;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Finds, before a run starts, the pods that a drain cannot evict because of a PodDisruptionBudget.
 * It follows the rules of the eviction API:
 * https://kubernetes.io/docs/concepts/scheduling-eviction/api-eviction/
 */
public record FindBlockingBudgets(Hosts hosts) {
  private static final String SUBJECT = "whether PodDisruptionBudgets block a drain";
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
    List<NodeSpec> masters = facts.readyMasters(spec);
    if (drained.isEmpty() || masters.isEmpty()) {
      return List.of();
    }
    try {
      return problems(new ApiLists(SUBJECT, new RemoteScripts(hosts), masters), drained);
    } catch (Failure unknown) {
      return List.of(Queries.unchecked("cluster", SUBJECT));
    }
  }

  /** The reason why pods on a node cannot be evicted. */
  private record Obstacle(String node, String reason, String advice) {}

  /** {@code nodes} are the names of Node objects. */
  static List<Problem> problems(ApiLists api, List<String> nodes) {
    Map<String, List<DisruptionBudget>> budgets =
        api.items(ApiRequest.get(DisruptionBudget.PATH), DisruptionBudget.class).stream()
            .collect(Collectors.groupingBy(budget -> budget.metadata().namespace()));
    if (budgets.isEmpty()) {
      return List.of();
    }
    Map<Obstacle, List<String>> blocked = new LinkedHashMap<>();
    NodePods.forEach(
        api,
        nodes,
        ApiRequest.get(ApiKind.POD.path("")),
        "status.phase=Running",
        (node, pod) -> {
          if (pod.isAgent()) {
            return;
          }
          List<DisruptionBudget> its =
              budgets.getOrDefault(pod.metadata().namespace(), List.of()).stream()
                  .filter(budget -> budget.covers(pod))
                  .toList();
          obstacle(node.split("[.]", 2)[0], its, pod.isReady())
              .ifPresent(obstacle ->
                  blocked
                      .computeIfAbsent(obstacle, _ -> new ArrayList<>())
                      .add(pod.qualifiedName()));
        });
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

  private static Optional<Obstacle> obstacle(
      String node, List<DisruptionBudget> budgets, boolean isReady) {
    if (budgets.isEmpty()) {
      return Optional.empty();
    }
    String names =
        budgets.stream()
            .map(budget -> budget.metadata().qualifiedName())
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
    DisruptionBudget budget = budgets.getFirst();
    int healthy = budget.status().currentHealthy();
    int required = budget.status().desiredHealthy();
    int expected = budget.status().expectedPods();
    boolean mayEvictUnhealthy =
        budget.spec().unhealthyPodEvictionPolicy().equals("AlwaysAllow")
            || (healthy >= required && required > 0);
    if (budget.status().disruptionsAllowed() > 0 || (!isReady && mayEvictUnhealthy)) {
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
}
