package dev.mainstay.cluster.checks.pods;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.Wait;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Restarts flannel on a node, and waits until it has restored its files and its routes to {@code
 * peers} nodes.
 */
record RestartFlannel(NodeSpec node, long peers) implements RunnableAction {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  @Override
  public boolean run(StepContext context, Progress progress) throws InterruptedException {
    if (damage(context).isEmpty()) {
      return false;
    }
    context.runOn(node, "restarting flannel", "checks/pods/restart-flannel", List.of());
    return context
        .remote()
        .waitUpTo(TIMEOUT)
        .every(Duration.ofMillis(500))
        .reporting(progress::at)
        .until(() -> damage(context).map(Wait::<Boolean>pending).orElse(Wait.done()))
        .orThrow(why ->
            new Failure.Failed(
                OutcomeError.POD_NETWORK_DAMAGED,
                node.name().value(),
                "flannel was restarted, but " + why,
                Message.of(
                    "Run %s to find the cause, or %s to rebuild the node's network.",
                    mainstay("status"), mainstay("apply --reboot " + node.name()))));
  }

  private Optional<String> damage(StepContext context) throws InterruptedException {
    // flannel publishes its tunnel on the Node.
    ClusterFacts facts =
        new ClusterFacts(
            context.facts().hosts(),
            Map.of(),
            context.observe().ask(context.controlPlane().readyMaster()));
    return facts
        .kubeNode(context.spec(), node)
        .flatMap(_ ->
            NodeInspection.query(new Queries(context.remote()), context.spec(), facts, node, false))
        .map(seen -> new NodeDefects(seen, peers).flannelDamage())
        .orElse(Optional.of("the node cannot be inspected"));
  }
}
