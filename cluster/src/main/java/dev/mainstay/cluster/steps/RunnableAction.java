package dev.mainstay.cluster.steps;

import dev.mainstay.cluster.plan.Action;
import dev.mainstay.engine.Apply.Progress;

/**
 * An action that a plan of {@code apply} may contain. It must be safe to run again after a crash at
 * any point.
 */
public interface RunnableAction extends Action {
  /** Runs the action, and returns whether it changed anything. */
  boolean run(StepContext context, Progress progress) throws InterruptedException;
}
