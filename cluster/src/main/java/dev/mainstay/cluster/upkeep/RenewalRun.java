package dev.mainstay.cluster.upkeep;

import dev.mainstay.model.Worded;
import java.time.Duration;
import java.util.Optional;

/**
 * The last run of automatic renewal on a node. Ages are measured by the node's clock.
 *
 * @param message why the run waited or failed; empty if it did neither
 * @param renewalAge how long ago a run last renewed a certificate; empty if none has
 */
public record RenewalRun(
    Duration age, Result result, String message, Optional<Duration> renewalAge) {
  /** The outcome of a run. */
  public enum Result implements Worded {
    /** Nothing is due any more. */
    OK,
    /** Something is due, but it is not yet safe or possible to renew it. */
    WAITING,
    FAILED
  }
}
