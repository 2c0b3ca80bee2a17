package dev.mainstay.cluster.nodes.cloud;

import dev.mainstay.cluster.nodes.cloud.state.CloudError;
import dev.mainstay.cluster.nodes.cloud.state.CloudNodes;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.cluster.steps.VerifyCluster;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.ProblemSummary;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Waits until the cloud controller manager has removed the taint from new Nodes. */
record AwaitCloudController(List<NodeSpec> nodes) implements RunnableAction {
  private static final Duration PAUSE = Duration.ofMillis(500);
  private static final Duration DEADLINE = Duration.ofSeconds(30);

  /**
   * Returns false, because waiting changes nothing.
   *
   * @throws Failure.Failed if one of {@code nodes} is still uninitialized after five minutes
   */
  @Override
  public boolean run(StepContext context, Progress progress) throws InterruptedException {
    RemoteScripts remote = context.remote();
    long giveUp = System.nanoTime() + VerifyCluster.LIMIT.toNanos();
    List<NodeSpec> waiting = nodes;
    while (true) {
      Set<String> initialized =
          remote
              .look(
                  context.controlPlane().readyMaster(),
                  "nodes/cloud/initialized-nodes",
                  List.of(CloudNodes.TAINT),
                  DEADLINE)
              .stdout()
              .lines()
              .collect(Collectors.toSet());
      waiting =
          waiting.stream()
              .filter(node -> !initialized.contains(context.spec().kubernetesName(node).value()))
              .toList();
      if (waiting.isEmpty()) {
        return false;
      }
      String names =
          waiting.size() == 1
              ? waiting.getFirst().name().value()
              : ProblemSummary.hosts(waiting.stream().map(node -> node.name().value()).toList());
      if (remote.endsWaits()) {
        throw new Failure.Failed(
            GeneralError.INTERRUPTED,
            "the run was stopped before the cloud controller manager initialized " + names,
            "Run the same command again to resume.");
      }
      if (System.nanoTime() - giveUp >= 0) {
        throw new Failure.Failed(
            CloudError.NODE_UNINITIALIZED,
            "the cloud controller manager has not initialized %s after %d minutes"
                .formatted(names, VerifyCluster.LIMIT.toMinutes()),
            CloudNodes.ADVICE);
      }
      progress.at("still waiting for " + names);
      Thread.sleep(PAUSE);
    }
  }
}
