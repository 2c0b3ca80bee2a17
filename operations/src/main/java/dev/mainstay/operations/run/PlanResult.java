package dev.mainstay.operations.run;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.changes.ProveCertificates;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.engine.Step;
import dev.mainstay.engine.StepResult;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.model.Failure;
import dev.mainstay.model.SuggestedCommand;
import dev.mainstay.model.Worded;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * The result of one plan.
 *
 * @param steps one result per step, in the order of the plan; empty if nothing ran
 * @param certificates the certificates and keys before and after the run, if it compared them
 */
public record PlanResult(
    Proposal proposal,
    Outcome outcome,
    Map<Step<Action>, StepResult> steps,
    Optional<ProveCertificates.Proof> certificates,
    Duration elapsed) {

  /** How a plan ended. */
  public enum Outcome implements Worded {
    /** Every step succeeded, or there was none. Hosts may still have been unreachable. */
    DONE,
    FAILED,
    INTERRUPTED,
    DECLINED;

    /** The outcome of work that has started. */
    public static Outcome of(boolean isDone, StopSignal stop) {
      if (isDone) {
        return DONE;
      }
      return stop.isRequested() ? INTERRUPTED : FAILED;
    }
  }

  static PlanResult withoutSteps(Proposal proposal, Outcome outcome) {
    return new PlanResult(proposal, outcome, Map.of(), Optional.empty(), Duration.ZERO);
  }

  public boolean isDone() {
    return outcome == Outcome.DONE;
  }

  /**
   * 7 if the lock was lost, 6 if a step refused in order to protect quorum or data, otherwise 0, 1
   * or 130.
   */
  public int exitCode() {
    return switch (outcome) {
      case DONE -> proposal.unreachable().isEmpty() ? 0 : 1;
      case DECLINED -> 1;
      case INTERRUPTED -> 130;
      case FAILED ->
          lostLock().or(() -> first(Failure.Refused.class)).map(Failure::exitCode).orElse(1);
    };
  }

  /** The failure of the first step that has one. */
  public Optional<Failure> firstFailure() {
    return first(Failure.class);
  }

  /** Present if the run lost the cluster lock. */
  public Optional<Failure> lostLock() {
    return first(Failure.Locked.class);
  }

  /**
   * The command that continues the run. If only the final verification is left, {@code apply}
   * performs it.
   */
  public SuggestedCommand resume() {
    boolean onlyVerificationIsLeft =
        steps.entrySet().stream()
            .filter(step -> !step.getValue().isDone())
            .allMatch(step -> step.getKey().action().isLook());
    return !steps.isEmpty() && onlyVerificationIsLeft
        ? mainstay("apply")
        : proposal.wording().resume();
  }

  private Optional<Failure> first(Class<? extends Failure> kind) {
    return steps.values().stream()
        .flatMap(result -> result.failure().stream())
        .filter(kind::isInstance)
        .findFirst();
  }
}
