package dev.mainstay.cluster.network.dns;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.KubeClient;
import dev.mainstay.cluster.observe.ClusterAnswers;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.controller.api.Node;
import dev.mainstay.controller.api.Pod;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.Wait;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Output;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Moves one CoreDNS pod to another node if all of them are on one. It does not fail if no other
 * node is schedulable.
 *
 * @param timeout how long to wait for a second schedulable node
 */
record SpreadDns(Duration timeout) implements RunnableAction {
  private static final Duration PAUSE = Duration.ofMillis(500);

  private static final String DOING = "spreading the CoreDNS pods across nodes";
  private static final int NOT_YET = 75;
  private static final ApiRequest NODES = ApiRequest.get(ApiKind.NODE.path(""));
  private static final ApiRequest PODS =
      ApiRequest.get(ApiKind.POD.path("kube-system"))
          .with("labelSelector", "k8s-app=kube-dns")
          .with("fieldSelector", "status.phase!=Failed,status.phase!=Succeeded");

  @Override
  public boolean run(StepContext context, Progress progress) throws InterruptedException {
    return spread(context.remote(), context.controlPlane().readyMaster(), progress);
  }

  boolean spread(RemoteScripts remote, NodeSpec master, Progress progress)
      throws InterruptedException {
    return remote
        .waitUpTo(timeout)
        .every(PAUSE)
        .reporting(progress::at)
        .<Boolean>until(() -> attempt(remote, master))
        .unlessStopped()
        .value()
        .orElse(false);
  }

  private static Wait.Result<Boolean> attempt(RemoteScripts remote, NodeSpec master)
      throws InterruptedException {
    KubeClient api = KubeClient.doing(DOING, remote, master);
    // A list that is unknown only prolongs the wait, as an empty one does.
    // A pod that is not ready moves first. The others keep responding.
    List<Pod> pods =
        api.tryList(PODS, Pod.class).stream()
            .filter(pod -> !pod.isTerminating())
            .sorted(Comparator.comparing(Pod::isReady))
            .toList();
    Set<String> nodes = pods.stream().map(Pod::node).collect(Collectors.toSet());
    if (nodes.isEmpty() || nodes.contains("")) {
      return Wait.pending(
          "some CoreDNS pods are not scheduled yet; they need a node whose pod network has"
              + " started");
    }
    if (pods.size() == 1 || nodes.size() > 1) {
      return Wait.done(false);
    }
    if (api.tryList(NODES, Node.class).stream()
        .filter(node -> ClusterAnswers.acceptsDns(node.spec()))
        .allMatch(node -> nodes.contains(node.name()))) {
      return Wait.pending(
          "no node other than %s is schedulable yet".formatted(String.join("", nodes)));
    }
    Output output =
        remote.tryRun(
            master,
            "network/dns/spread",
            List.of(pods.getFirst().metadata().name()),
            StepContext.API_DEADLINE);
    if (!output.isSuccess() && output.exit() != NOT_YET) {
      throw RemoteScripts.failure(master, DOING, output);
    }
    return output.isSuccess() ? Wait.done(true) : Wait.pending(output.tail(1));
  }
}
