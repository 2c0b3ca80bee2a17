package dev.mainstay.cluster.nodes.cloud;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.KubeClient;
import dev.mainstay.cluster.health.cloud.CloudError;
import dev.mainstay.cluster.health.cloud.CloudNodes;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.cluster.steps.VerifyCluster;
import dev.mainstay.controller.api.GoJson;
import dev.mainstay.controller.api.Node;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.Wait;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.ProblemSummary;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Waits until the cloud controller manager has removed the taint from new Nodes. */
record AwaitCloudController(List<NodeSpec> nodes) implements RunnableAction {
  private static final Duration PAUSE = Duration.ofMillis(500);

  /**
   * Returns false, because waiting changes nothing.
   *
   * @throws Failure.Failed if one of {@code nodes} is still uninitialized after five minutes
   */
  @Override
  public boolean run(StepContext context, Progress progress) throws InterruptedException {
    List<NodeSpec> waiting = new ArrayList<>(nodes);
    Wait.Result<Boolean> result =
        context
            .remote()
            .waitUpTo(VerifyCluster.LIMIT)
            .every(PAUSE)
            .reporting(names -> progress.at("still waiting for " + names))
            .until(() -> {
              Set<String> initialized =
                  initialized(
                      context.api("checking the new Nodes"),
                      waiting.stream()
                          .map(node -> context.spec().kubernetesName(node).value())
                          .toList());
              waiting.removeIf(
                  node -> initialized.contains(context.spec().kubernetesName(node).value()));
              return waiting.isEmpty() ? Wait.done() : Wait.pending(names(waiting));
            });
    if (result.state() == Wait.State.STOPPED) {
      throw new Failure.Failed(
          GeneralError.INTERRUPTED,
          "the run was stopped before the cloud controller manager initialized " + result.why(),
          "Run the same command again to resume.");
    }
    result.orThrow(names ->
        new Failure.Failed(
            CloudError.NODE_UNINITIALIZED,
            "the cloud controller manager has not initialized %s after %d minutes"
                .formatted(names, VerifyCluster.LIMIT.toMinutes()),
            CloudNodes.ADVICE));
    return false;
  }

  /** Those of {@code nodes} that are known to exist without the taint. */
  static Set<String> initialized(KubeClient api, List<String> nodes) throws InterruptedException {
    return api
        .tryRead(nodes.stream().map(node -> ApiRequest.get(ApiKind.NODE.path("", node))).toList())
        .byRequest()
        .values()
        .stream()
        .flatMap(response -> response.object().stream())
        .map(json -> GoJson.read(json, Node.class))
        .filter(node ->
            node.spec().taints().stream().map(Node.Taint::key).noneMatch(CloudNodes.TAINT::equals))
        .map(node -> node.metadata().name())
        .collect(Collectors.toSet());
  }

  private static String names(List<NodeSpec> nodes) {
    return nodes.size() == 1
        ? nodes.getFirst().name().value()
        : ProblemSummary.hosts(nodes.stream().map(node -> node.name().value()).toList());
  }
}
