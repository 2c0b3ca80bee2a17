package dev.mainstay.engine;

import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import java.time.Duration;
import java.util.Locale;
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

  /** The possible outcomes of a step. */
  public enum Outcome {
    CHANGED,
    UNCHANGED,
    SKIPPED,
    FAILED;

    /** The constant in lower case, as in the JSON. */
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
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
