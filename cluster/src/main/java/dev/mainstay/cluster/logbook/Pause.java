package dev.mainstay.cluster.logbook;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.model.Message;
import dev.mainstay.model.Problem;
import java.util.Optional;

/**
 * Whether a person has paused autopilot. It is stored apart from the logbook, because a pause
 * cannot wait for the cluster lock.
 */
public record Pause(long sequence, boolean paused, String by) {
  public static final Pause NONE = new Pause(0, false, "");

  public Optional<Problem> problem() {
    return paused
        ? Optional.of(
            Problem.warning(
                LogbookError.AUTOPILOT_PAUSED,
                "autopilot",
                "was paused by " + by,
                Message.of("Run %s to let it act again.", mainstay("autopilot resume"))))
        : Optional.empty();
  }
}
