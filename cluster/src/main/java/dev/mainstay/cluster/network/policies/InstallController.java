package dev.mainstay.cluster.network.policies;

import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.cluster.steps.VerifyCluster;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.Wait;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Output;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Applies the controller's manifest, and waits until it has synchronized on {@code nodes}. */
public record InstallController(PolicyManifest manifest, List<NodeSpec> nodes)
    implements RunnableAction {
  private static final Duration SHORT = Duration.ofMinutes(2);
  private static final Duration PAUSE = Duration.ofMillis(500);
  private static final int NODES_SHOWN = 10;

  /** Runs the action, and returns true because every action changes something. */
  @Override
  public boolean run(StepContext context, Progress progress) throws InterruptedException {
    context.feedMaster(
        "installing the NetworkPolicy controller",
        "steps/apply-manifest",
        _ -> manifest.text(),
        List.of());
    await(context, progress);
    return true;
  }

  private void await(StepContext context, Progress progress) throws InterruptedException {
    RemoteScripts remote = context.remote();
    List<String> selector =
        List.of(
            "k8s-app=%s,%s=%s"
                .formatted(PolicyManifest.NAME, ClusterApi.Workload.DIGEST, manifest.digest()));
    Wait.Result<Boolean> result =
        remote
            .waitUpTo(VerifyCluster.LIMIT)
            .every(PAUSE)
            .reporting(where -> progress.at("waiting for the controller on " + where))
            .until(() -> {
              Output pods =
                  remote.look(
                      context.controlPlane().readyMaster(),
                      "network/policies/pods",
                      selector,
                      SHORT);
              List<String> waiting = waiting(context.spec(), nodes, pods.stdout());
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
  }

  private static String summary(List<String> waiting) {
    return String.join(", ", waiting.subList(0, Math.min(waiting.size(), NODES_SHOWN)))
        + (waiting.size() > NODES_SHOWN
            ? " and %d more".formatted(waiting.size() - NODES_SHOWN)
            : "");
  }

  /**
   * Each of {@code nodes} without a ready pod in the output of {@code pods.sh}, with the reason.
   */
  static List<String> waiting(ClusterSpec spec, List<NodeSpec> nodes, String pods) {
    Set<String> ready = new HashSet<>();
    Map<String, String> reasons = new HashMap<>();
    pods.lines()
        .map(line -> line.split(" ", 3))
        .filter(words -> words.length == 3)
        .forEach(words -> {
          reasons.put(words[0], words[2].isEmpty() ? "starting" : words[2]);
          if (words[1].equals("True")) {
            ready.add(words[0]);
          }
        });
    return nodes.stream()
        .filter(node -> !ready.contains(spec.kubernetesName(node).value()))
        .map(node ->
            "%s (%s)"
                .formatted(
                    node.name(), reasons.getOrDefault(spec.kubernetesName(node).value(), "no pod")))
        .toList();
  }
}
