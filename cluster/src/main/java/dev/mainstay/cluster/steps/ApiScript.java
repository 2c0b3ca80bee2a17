package dev.mainstay.cluster.steps;

import dev.mainstay.engine.Apply.Progress;
import java.util.List;

/** Runs a script that changes API objects, on any ready master. */
public record ApiScript(String doing, String script, List<String> arguments)
    implements RunnableAction {
  @Override
  public boolean run(StepContext context, Progress progress) throws InterruptedException {
    context.runOnMaster(doing, script, arguments, StepContext.API_DEADLINE);
    return true;
  }
}
