package dev.mainstay.cluster.network.dns;

import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import java.time.Duration;
import java.util.List;

/** Replaces the CoreDNS pods with a rolling update, and keeps them on different nodes. */
public record RestartDns() implements RunnableAction {
  @Override
  public boolean run(StepContext context, Progress progress) throws InterruptedException {
    context.runOnMaster(
        "restarting CoreDNS", "network/dns/restart", List.of(), StepContext.HOST_DEADLINE);
    new SpreadDns(Duration.ZERO).run(context, progress);
    return true;
  }
}
