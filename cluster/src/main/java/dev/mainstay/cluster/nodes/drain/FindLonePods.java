package dev.mainstay.cluster.nodes.drain;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiLists;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.PlanError;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.Plan;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Finds, before a run starts, the pods that block a drain because no controller would recreate
 * them.
 */
public record FindLonePods(Hosts hosts) {
  private static final String SUBJECT = "whether pods without a controller block a drain";

  /** A warning for each node that {@code plan} drains and that has such pods. */
  public List<Problem> find(ClusterSpec spec, ClusterFacts facts, Plan<Action> plan) {
    Map<String, String> drained = new TreeMap<>();
    plan.steps().stream()
        .flatMap(step -> step.action().drains().stream())
        .forEach(node -> drained.put(spec.kubernetesName(node).value(), node.name().value()));
    List<NodeSpec> masters = facts.readyMasters(spec);
    if (drained.isEmpty() || masters.isEmpty()) {
      return List.of();
    }
    Map<String, List<String>> lone;
    try {
      lone =
          byNode(
              new ApiLists(SUBJECT, new RemoteScripts(hosts), masters),
              List.copyOf(drained.keySet()));
    } catch (Failure unknown) {
      return List.of(Queries.unchecked("cluster", SUBJECT));
    }
    return lone.entrySet().stream()
        .map(entry ->
            Problem.warning(
                PlanError.PODS_WITHOUT_CONTROLLER,
                drained.getOrDefault(entry.getKey(), entry.getKey()),
                "the drain will be blocked by pods that have no controller: "
                    + String.join(", ", entry.getValue()),
                "Without a controller, nothing would recreate these pods on another node. Delete"
                    + " them, or run them in a Deployment."))
        .toList();
  }

  /** The pods without an owner that have neither exited nor been deleted. */
  static Map<String, List<String>> byNode(ApiLists api, List<String> nodes) {
    Map<String, List<String>> lone = new TreeMap<>();
    NodePods.forEach(
        api,
        nodes,
        ApiRequest.listMetadata(ApiKind.POD.path("")),
        "status.phase!=Succeeded,status.phase!=Failed",
        (node, pod) -> {
          if (pod.metadata().ownerReferences().isEmpty() && !pod.isTerminating()) {
            lone.computeIfAbsent(node, _ -> new ArrayList<>()).add(pod.qualifiedName());
          }
        });
    return lone;
  }
}
