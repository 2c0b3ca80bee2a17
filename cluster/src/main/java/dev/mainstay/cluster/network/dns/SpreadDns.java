package dev.mainstay.cluster.network.dns;

import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.NodeSpec;
import java.time.Duration;
import java.util.List;

/**
 * Moves one CoreDNS pod to another node if all of them are on one. It does not fail if no other
 * node is schedulable.
 *
 * @param timeout how long to wait for a second schedulable node
 */
record SpreadDns(Duration timeout) implements RunnableAction {
  private static final Duration PAUSE = Duration.ofMillis(500);

  @Override
  public boolean run(StepContext context, Progress progress) throws InterruptedException {
    NodeSpec master = context.controlPlane().readyMaster();
    RemoteScripts remote = context.remote();
    return remote
            .until(
                master, "network/dns/could-move", timeout, PAUSE, not -> progress.at(not.tail(1)))
            .isSuccess()
        && !remote
            .run(
                master,
                "spreading the CoreDNS pods across nodes",
                "network/dns/spread",
                List.of(),
                StepContext.API_DEADLINE)
            .isBlank();
  }
}
