package dev.mainstay.operations.run;

import dev.mainstay.cluster.changes.ApplyChanges;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.engine.Apply;
import dev.mainstay.engine.Apply.StepRunner;
import dev.mainstay.engine.RunListener;
import dev.mainstay.engine.Step;
import dev.mainstay.engine.StepResult;
import dev.mainstay.engine.StopSignal;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * A proposal and the code that runs it.
 *
 * @param facts what the journal must record so that the run can be resumed
 */
public record PreparedPlan(Proposal proposal, Map<String, String> facts, Work work) {
  /** Runs the steps. */
  public interface Work {
    ApplyChanges.Result run(List<RunListener<Action>> listeners, StopSignal stop)
        throws InterruptedException;
  }

  /** Runs the steps of a plan that compares no certificates. */
  public interface Steps {
    Map<Step<Action>, StepResult> run(List<RunListener<Action>> listeners, StopSignal stop)
        throws InterruptedException;
  }

  public static PreparedPlan of(Proposal proposal, Steps steps) {
    return new PreparedPlan(
        proposal,
        Map.of(),
        (listeners, stop) -> new ApplyChanges.Result(steps.run(listeners, stop)));
  }

  /** {@code runner} returns what runs a single step. */
  public static PreparedPlan running(
      Proposal proposal, Function<StopSignal, StepRunner<Action>> runner) {
    return of(
        proposal,
        (listeners, stop) -> new Apply<>(runner.apply(stop), listeners, stop).run(proposal.plan()));
  }

  public PreparedPlan with(Map<String, String> otherFacts) {
    return new PreparedPlan(proposal, otherFacts, work);
  }
}
