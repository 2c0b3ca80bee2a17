package dev.mainstay.operations.run;

import dev.mainstay.cluster.plan.Action;
import dev.mainstay.engine.RunListener;
import dev.mainstay.model.Message;
import java.util.List;

/** Receives the events of an operation. Some operations run several plans, one after the other. */
public interface RunObserver {
  RunObserver NONE = new RunObserver() {};

  /** A plan was made, and is about to be approved or run. */
  default void planned(Proposal proposal) {}

  /** The plan starts now. Returns the listeners for its steps. */
  default List<RunListener<Action>> starting(Proposal proposal) {
    return List.of();
  }

  /** Something that the user should read and that belongs to no step. */
  default void note(Message message) {}

  /** A plan has finished, was empty, or was declined. */
  default void finished(PlanResult result) {}
}
