package dev.mainstay.cluster.network.policies;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiLists;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.cluster.steps.VerifyCluster;
import dev.mainstay.controller.api.Pod;
import dev.mainstay.controller.api.PodStatus;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.Wait;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.NodeSpec;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Waits until the controller of {@code manifest} has synchronized on {@code nodes}. */
public record AwaitController(PolicyManifest manifest, List<NodeSpec> nodes)
    implements RunnableAction {
  private static final Duration PAUSE = Duration.ofMillis(500);
  private static final int NODES_SHOWN = 10;

  @Override
  public boolean run(StepContext context, Progress progress) throws InterruptedException {
    RemoteScripts remote = context.remote();
    Wait.Result<Boolean> result =
        remote
            .waitUpTo(VerifyCluster.LIMIT)
            .every(PAUSE)
            .reporting(where -> progress.at("waiting for the controller on " + where))
            .until(() -> {
              ApiLists api =
                  new ApiLists(
                      "the NetworkPolicy controller",
                      remote,
                      List.of(context.controlPlane().readyMaster()));
              List<String> waiting = waiting(api, context.spec());
              return waiting.isEmpty() ? Wait.done() : Wait.pending(summary(waiting));
            });
    if (result.state() == Wait.State.STOPPED) {
      throw new Failure.Failed(
          GeneralError.INTERRUPTED,
          "the run was stopped before NetworkPolicies were enforced on " + result.why(),
          "Run the same command again to resume.");
    }
    result.orThrow(where ->
        new Failure.Failed(
            PolicyError.POLICY_CONTROLLER_NOT_READY,
            "the NetworkPolicy controller is not ready after %d minutes on %s"
                .formatted(VerifyCluster.LIMIT.toMinutes(), where),
            "Run `kubectl -n kube-system describe daemonset %1$s` and `kubectl -n kube-system logs -l k8s-app=%1$s` for details."
                .formatted(PolicyManifest.NAME)));
    return false;
  }

  private static String summary(List<String> waiting) {
    return String.join(", ", waiting.subList(0, Math.min(waiting.size(), NODES_SHOWN)))
        + (waiting.size() > NODES_SHOWN
            ? " and %d more".formatted(waiting.size() - NODES_SHOWN)
            : "");
  }

  /** Each of {@code nodes} that is not known to have a ready pod, with the reason. */
  List<String> waiting(ApiLists api, ClusterSpec spec) {
    String selector =
        "k8s-app=%s,%s=%s"
            .formatted(PolicyManifest.NAME, ClusterApi.Workload.DIGEST, manifest.digest());
    List<Pod> pods;
    try {
      pods =
          api.items(
              ApiRequest.get(ApiKind.POD.path("kube-system")).with("labelSelector", selector),
              Pod.class);
    } catch (Failure unknown) {
      return nodes.stream().map(node -> node.name() + " (the API did not list the pods)").toList();
    }
    Set<String> ready = new HashSet<>();
    Map<String, String> reasons = new HashMap<>();
    for (Pod pod : pods) {
      String node = pod.node();
      reasons.put(node, pod.status().waiting().map(PodStatus.Detail::reason).orElse("starting"));
      if (pod.isReady()) {
        ready.add(node);
      }
    }
    return nodes.stream()
        .filter(node -> !ready.contains(spec.kubernetesName(node).value()))
        .map(node ->
            "%s (%s)"
                .formatted(
                    node.name(), reasons.getOrDefault(spec.kubernetesName(node).value(), "no pod")))
        .toList();
  }
}
