package dev.mainstay.engine;

import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.Message;
import dev.mainstay.model.Worded;
import java.time.Duration;
import java.util.Optional;

/**
 * The result of a step.
 *
 * @param detail for a failed or skipped step, the reason and the advice; otherwise empty
 * @param elapsed the time from when the step was free to start until it finished; zero if it was
 *     skipped
 * @param failure the {@link Failure} that a failed step threw, or the one that prevented a skipped
 *     step from starting; empty if there is none, as after any other exception
 */
public record StepResult(
    Outcome outcome, String detail, Duration elapsed, Optional<Failure> failure) {
  /** A result without a failure of the known family. */
  public StepResult(Outcome outcome, String detail, Duration elapsed) {
    this(outcome, detail, elapsed, Optional.empty());
  }

  /** The failure of a step that has thrown {@code exception}. */
  public static Failure failureOf(Exception exception) {
    return switch (exception) {
      case Failure failure -> failure;
      case InterruptedException _ ->
          new Failure.Failed(GeneralError.INTERRUPTED, "the step was interrupted", "");
      default ->
          new Failure.Failed(
              GeneralError.INTERNAL_ERROR,
              "Mainstay failed unexpectedly: " + exception,
              "Please report this bug.");
    };
  }

  public static StepResult failed(Failure failure, Duration elapsed) {
    return new StepResult(Outcome.FAILED, failure.text(), elapsed, Optional.of(failure));
  }

  public static StepResult skipped(String why) {
    return new StepResult(Outcome.SKIPPED, why, Duration.ZERO);
  }

  /** The possible outcomes of a step. */
  public enum Outcome implements Worded {
    CHANGED,
    UNCHANGED,
    SKIPPED,
    FAILED
  }

  /** The {@link #detail}, in which suggested commands are still values. */
  public Message report() {
    return failure
        .filter(_ -> outcome == Outcome.FAILED)
        .map(Failure::report)
        .orElseGet(() -> Message.from(detail));
  }

  /** Whether the steps that depend on this one may start. */
  public boolean isDone() {
    return outcome == Outcome.CHANGED || outcome == Outcome.UNCHANGED;
  }
}
