package dev.mainstay.operations.run;

import dev.mainstay.engine.StopSignal;
import dev.mainstay.model.Failure;

/** A change to a cluster that can be reviewed before it runs. */
public interface Operation {
  /** What {@link #run} would do now. It takes no lock and changes nothing. */
  Proposal plan() throws InterruptedException;

  /**
   * Takes the cluster lock, plans, and runs the plan with a journal if it is approved. A step that
   * fails is reported in the result.
   *
   * @param stop a request on it lets the running steps finish and starts no others
   * @throws Failure.Locked if another run holds the lock
   * @throws Failure.Refused if the plan is unsafe, or differs from the one that was approved
   */
  RunResult run(Approval approval, RunObserver observer, StopSignal stop)
      throws InterruptedException;
}
