package dev.mainstay.cluster.steps;

import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.Apply.StepRunner;
import dev.mainstay.model.NodeSpec;
import java.time.Duration;
import java.util.List;

/**
 * Runs a script that changes one host.
 *
 * @param doing what the script does, for the message of a failure
 */
public record NodeScript(
    NodeSpec node, String doing, String script, List<String> arguments, Duration deadline)
    implements RunnableAction {
  /** A short script, which has {@link StepContext#HOST_DEADLINE}. */
  public NodeScript(NodeSpec node, String doing, String script, List<String> arguments) {
    this(node, doing, script, arguments, StepContext.HOST_DEADLINE);
  }

  /** Runs the steps of a plan that has no other actions. */
  public static StepRunner<Action> runner(RemoteScripts remote) {
    return (step, _) -> ((NodeScript) step.action()).run(remote);
  }

  @Override
  public boolean run(StepContext context, Progress progress) throws InterruptedException {
    return run(context.remote());
  }

  private boolean run(RemoteScripts remote) throws InterruptedException {
    remote.run(node, doing, script, arguments, deadline);
    return true;
  }
}
