package dev.mainstay.operations.run;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.engine.StepResult;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.Message;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Mutable: the one loop of every apply. It observes, plans, gets the approval and runs the plan,
 * until no {@link Round} is left. While an {@link Outline} is open, its approval covers the rounds.
 */
public final class ApplyLoop {
  private final PlanRunner runner;
  private final String command;
  private final Map<List<Object>, Integer> repeats = new HashMap<>();
  private Optional<Outline> outline = Optional.empty();

  /** {@code command} is the name of the run in the journal. */
  public ApplyLoop(PlanRunner runner, String command) {
    this.runner = runner;
    this.command = command;
  }

  /** The results are those of the runner. */
  public void run(Round first) throws InterruptedException {
    Optional<Round> next = Optional.of(first);
    while (next.isPresent()) {
      next = outline.isPresent() ? runPart(outline.get(), next.get()) : runRound(next.get());
    }
  }

  private Optional<Round> runRound(Round round) throws InterruptedException {
    outline = runner.start(command, round);
    return outline.isPresent() ? startStep(outline.get()) : after(round, runner.last());
  }

  /** A step of the outline ends with its last round, or with the first failure. */
  private Optional<Round> runPart(Outline open, Round round) throws InterruptedException {
    try {
      PlanRunner parts = open.runner();
      parts.start(command, round);
      Optional<Round> next = after(round, Outline.requireDone(parts.last()));
      if (next.isPresent()) {
        return next;
      }
      open.endStep(Optional.empty());
    } catch (RuntimeException | InterruptedException failed) {
      open.endStep(Optional.of(StepResult.failureOf(failed)));
    }
    return startStep(open);
  }

  private Optional<Round> startStep(Outline open) throws InterruptedException {
    Optional<Round> first = open.startStep();
    if (first.isPresent()) {
      return first;
    }
    outline = Optional.empty();
    return after(open.round(), runner.finish(open.close()));
  }

  /** Stops a run whose rounds have no lasting effect. */
  private Optional<Round> after(Round round, PlanResult result) throws InterruptedException {
    Optional<Round> next = round.next(result);
    if (next.isPresent()) {
      KubernetesVersion version = result.proposal().spec().kubernetes();
      int count =
          repeats.merge(
              List.of(round.work(), version, outline.map(open -> open.step().id())),
              1,
              Integer::sum);
      if (count >= round.work().maxRounds) {
        String problem =
            switch (round.work()) {
              case REPAIRS -> "the cluster still needs repairs or its API is still down";
              case UPGRADE -> "the upgrade has made no progress";
              case SERVERS -> "the servers still do not match the cluster file";
            };
        throw new Failure.Failed(
            RunError.REPAIRS_DO_NOT_HOLD,
            "after " + count + " attempts, " + problem,
            Message.of(
                "Run %s to find the cause. Correct the problem, then run %s again.",
                mainstay("status"), mainstay("apply")));
      }
    }
    return next;
  }
}
