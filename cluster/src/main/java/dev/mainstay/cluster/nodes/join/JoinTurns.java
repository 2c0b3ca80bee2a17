package dev.mainstay.cluster.nodes.join;

import dev.mainstay.cluster.plan.PlanError;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.Wait;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Mutable and thread-safe: lets a master of a new cluster start its join as soon as the etcd member
 * of the previous master is a voter. Members are still added one at a time.
 */
final class JoinTurns {
  private static final Duration PAUSE = Duration.ofMillis(400);

  /** Whether each join that has finished was successful. */
  private final Map<NodeName, Boolean> results = new ConcurrentHashMap<>();

  void finished(NodeSpec master, boolean succeeded) {
    results.put(master.name(), succeeded);
  }

  void await(NodeSpec previous, StepContext context, Progress progress)
      throws InterruptedException {
    progress.at("waiting for the etcd member of " + previous.name());
    Wait.Result<Boolean> isVoter =
        context
            .remote()
            .waitUpTo(JoinNode.KUBEADM)
            .every(PAUSE)
            .until(() ->
                results.containsKey(previous.name())
                    ? Wait.hopeless("")
                    : context
                            .remote()
                            .look(
                                previous,
                                "nodes/join/is-voter",
                                List.of(),
                                StepContext.API_DEADLINE)
                            .isSuccess()
                        ? Wait.done()
                        : Wait.pending(
                            "the etcd member of " + previous.name() + " is not a voter yet"));
    if (!isVoter.unlessStopped().isDone() && !results.getOrDefault(previous.name(), false)) {
      throw new Failure.Failed(
          PlanError.JOIN_BLOCKED_BY_ETCD,
          "this master cannot join before " + previous.name() + " has joined",
          "Fix that join, then run the same command again.");
    }
  }
}
