package dev.mainstay.operations.run;

import dev.mainstay.cluster.changes.ApplyChanges;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.engine.Apply;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.RunListener;
import dev.mainstay.engine.Step;
import dev.mainstay.engine.StepResult;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Mutable: an approved plan that cannot be made in detail yet, such as the replacement of servers.
 * Each of its steps stands for several rounds. Users see only its steps, with those rounds as their
 * progress.
 */
public final class Outline {
  /** The action of a step of an outline. */
  public interface Part extends Action {
    /** The first of its rounds. A failure ends the step. */
    Round first() throws InterruptedException;
  }

  private final Round round;
  private final Recording recording;
  private final StopSignal stop;
  private final List<Step<Action>> steps;
  private final Map<Step<Action>, StepResult> results = new LinkedHashMap<>();
  private Optional<Failure> unrecorded = Optional.empty();
  private long start;

  Outline(Round round, Recording recording, StopSignal stop) {
    this.round = round;
    this.recording = recording;
    this.stop = stop;
    this.steps = recording.proposal().plan().steps();
  }

  static boolean isOutline(Plan<Action> plan) {
    return plan.steps().getFirst().action() instanceof Part;
  }

  /** The round that has planned it. */
  Round round() {
    return round;
  }

  /** The step that is running. */
  Step<Action> step() {
    return steps.get(results.size());
  }

  /** Starts the next step, and returns its first round; empty if no step is left or may start. */
  Optional<Round> startStep() {
    while (results.size() < steps.size()) {
      if (!results.values().stream().allMatch(StepResult::isDone)) {
        end(StepResult.skipped("depends on " + steps.get(results.size() - 1).id()));
      } else if (stop.isRequested()) {
        end(StepResult.skipped("the run was interrupted before this step started"));
      } else {
        start = System.nanoTime();
        tell(listener -> listener.started(step()));
        try {
          Failure.throwIfPresent(unrecorded);
          return Optional.of(((Part) step().action()).first());
        } catch (RuntimeException | InterruptedException failed) {
          endStep(Optional.of(StepResult.failureOf(failed)));
        }
      }
    }
    return Optional.empty();
  }

  void endStep(Optional<Failure> failure) {
    Duration elapsed = Duration.ofNanos(System.nanoTime() - start);
    end(
        failure
            .map(why -> StepResult.failed(why, elapsed))
            .orElse(new StepResult(StepResult.Outcome.CHANGED, "", elapsed)));
  }

  private void end(StepResult result) {
    tell(listener -> listener.ended(step(), result));
    results.put(step(), result);
  }

  /** A journal on a full disk interrupts no step, but no further step starts. */
  private void tell(Consumer<RunListener<Action>> event) {
    for (RunListener<Action> listener : recording.listeners()) {
      try {
        event.accept(listener);
      } catch (RuntimeException failed) {
        unrecorded = Optional.of(StepResult.failureOf(failed));
      }
    }
  }

  PlanResult close() {
    try (recording) {
      return recording.end(new ApplyChanges.Result(results), stop);
    }
  }

  /** Throws the failure of a round that has not succeeded. */
  static PlanResult requireDone(PlanResult result) {
    if (!result.isDone()) {
      throw result
          .firstFailure()
          .orElseGet(() ->
              new Failure.Failed(
                  GeneralError.INTERRUPTED,
                  "the step has not finished",
                  "Run the same command again to resume."));
    }
    return result;
  }

  /** Runs a round of the current step without a question. */
  PlanRunner runner() {
    return new PlanRunner(round.cluster(), Approval.UNATTENDED, new Forwarder(), stop).nested();
  }

  /** Reports the steps of a round as the progress of the current step. */
  private final class Forwarder implements RunObserver, RunListener<Action> {
    private final RunningSteps running =
        new RunningSteps(text -> tell(listener -> listener.progressed(step(), text)));

    /** A plan leaves out an unreachable host, so it would not do what was approved. */
    @Override
    public void planned(Proposal proposal) {
      if (!proposal.unreachable().isEmpty()) {
        throw proposal.unreachable().getFirst();
      }
    }

    @Override
    public List<RunListener<Action>> starting(Proposal proposal) {
      return List.of(this);
    }

    @Override
    public void started(Step<Action> inner) {
      running.show(inner.id(), inner.id());
    }

    @Override
    public void progressed(Step<Action> inner, String text) {
      if (text.startsWith(Apply.Progress.WARNING)) {
        tell(listener -> listener.progressed(step(), text));
      } else {
        running.show(inner.id(), inner.id() + ": " + text);
      }
    }

    @Override
    public void ended(Step<Action> inner, StepResult result) {
      running.end(inner.id());
    }
  }
}
