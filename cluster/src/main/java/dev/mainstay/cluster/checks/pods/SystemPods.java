package dev.mainstay.cluster.checks.pods;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.KubeClient;
import dev.mainstay.cluster.health.ClusterHealth;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.controller.api.Condition;
import dev.mainstay.controller.api.Pod;
import dev.mainstay.controller.api.PodStatus;
import dev.mainstay.model.Message;
import dev.mainstay.model.NetworkSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds out why a pod of CoreDNS, kube-proxy or the pod network fails on a node that is in service.
 */
record SystemPods(KubeClient api, Queries queries, ClusterState cluster, ApiClock clock) {
  private record Workload(String name, String namespace, String label) {}

  private static final List<Workload> WORKLOADS =
      List.of(
          new Workload("coredns", "kube-system", "kube-dns"),
              new Workload("kube-proxy", "kube-system", "kube-proxy"),
          new Workload("kube-flannel-ds", "kube-flannel", "flannel"),
              new Workload("cilium", "kube-system", "cilium"));

  /** One problem at most for each workload. A healthy cluster needs no query. */
  List<Problem> problems(List<NodeInspection> nodes) throws InterruptedException {
    Set<String> unhealthy =
        ClusterHealth.problems(cluster.spec(), cluster.facts(), cluster.facts().api().orElseThrow())
            .stream()
            .map(Problem::where)
            .collect(Collectors.toSet());
    Map<String, NodeSpec> byName =
        nodes.stream().collect(Collectors.toMap(node -> node.kube().name(), NodeInspection::node));
    List<Problem> problems = new ArrayList<>();
    for (Workload workload : WORKLOADS) {
      withoutNodes(workload).ifPresent(problems::add);
      if (unhealthy.contains(workload.name())) {
        api
            .tryList(
                ApiRequest.get("/api/v1/namespaces/" + workload.namespace() + "/pods")
                    .with("labelSelector", "k8s-app=" + workload.label()),
                Pod.class)
            .stream()
            .flatMap(pod ->
                Optional.ofNullable(byName.get(pod.node()))
                    .filter(
                        _ -> !pod.isTerminating() && !pod.status().containerStatuses().isEmpty())
                    .flatMap(node -> problem(workload, node, pod))
                    .or(() -> unschedulable(workload, pod))
                    .stream())
            .findFirst()
            .ifPresent(problems::add);
      }
    }
    return problems;
  }

  /**
   * The rules of the last pods keep working until a reboot. Another pod network may have replaced
   * kube-proxy in this way.
   */
  private Optional<Problem> withoutNodes(Workload workload) {
    return cluster
        .facts()
        .api()
        .orElseThrow()
        .objects()
        .object(
            ApiRequest.get(
                "/apis/apps/v1/namespaces/"
                    + workload.namespace()
                    + "/daemonsets/"
                    + workload.name()))
        .filter(_ -> cluster.spec().network().plugin() == NetworkSpec.Plugin.FLANNEL)
        .filter(set ->
            set.path("status").has("observedGeneration")
                && set.at("/status/desiredNumberScheduled").asInt(-1) == 0)
        .map(_ ->
            Problem.error(
                OutcomeError.SYSTEM_POD_FAILING,
                workload.name(),
                "its node selector or node affinity matches no node, so it has no pods",
                "Undo that edit with `kubectl -n %s rollout undo daemonset %s`."
                    .formatted(workload.namespace(), workload.name())));
  }

  private Optional<Problem> problem(Workload workload, NodeSpec node, Pod pod) {
    PodStatus.Container container = pod.status().containerStatuses().getFirst();
    PodStatus.State state = container.state();
    String reason = state.waiting().reason() + state.terminated().reason();
    boolean isUnready =
        !container.ready()
            && state
                .running()
                .filter(running -> clock.isOlder(running.startedAt(), Duration.ofSeconds(15)))
                .isPresent();
    if (!isUnready && !reason.matches(".*(BackOff|Err|Invalid|OOM).*")) {
      return Optional.empty();
    }
    boolean hasLog = isUnready || reason.matches("CrashLoopBackOff|Error");
    String detail =
        !isUnready
                && List.of(reason, container.lastState().terminated().reason())
                    .contains("OOMKilled")
            ? "it ran out of memory"
            : hasLog
                ? queries
                    .run(
                        node,
                        "checks/pods/pod-log",
                        List.of(pod.metadata().uid()),
                        Duration.ofSeconds(10))
                    .orElse("its log is unavailable")
                : state.waiting().message();
    return Optional.of(
        Problem.error(
            OutcomeError.SYSTEM_POD_FAILING,
            workload.name(),
            // The server hides what follows ", and logs" from users who may not read logs.
            "its pod on %s %s: %s"
                .formatted(
                    node.name(),
                    hasLog ? "is not ready, and logs" : "fails",
                    ClusterMessages.quote(detail)),
            Message.of(
                "Undo any recent edit of the workload, its ConfigMap or its ClusterRole. If an"
                    + " image is missing, run %s. Then restart the pod with `kubectl -n %s delete"
                    + " pod %s`.",
                mainstay("apply"), workload.namespace(), pod.metadata().name())));
  }

  /** A node that is not Ready would be the more likely cause. */
  private Optional<Problem> unschedulable(Workload workload, Pod pod) {
    return Condition.find(pod.status().conditions(), "PodScheduled")
        .filter(condition -> condition.reason().equals("Unschedulable"))
        .filter(_ ->
            cluster.facts().api().orElseThrow().nodes().stream()
                .allMatch(node -> node.ready() && !node.isDeclaredDead()))
        .map(condition ->
            Problem.error(
                OutcomeError.SYSTEM_POD_FAILING,
                workload.name(),
                "its pod cannot be scheduled: " + ClusterMessages.quote(condition.message()),
                "Uncordon a node, make room on one, or undo any recent edit of the workload."));
  }
}
