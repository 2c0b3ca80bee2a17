package dev.mainstay.cluster.gate;

import dev.mainstay.model.NodeName;
import java.util.Set;

/**
 * What the user has allowed for one plan.
 *
 * @param named the nodes in {@code --remove} and {@code --replace}, or all in a destruction
 * @param accepted the names in {@code --accept-loss}
 * @param abandonsVolumes whether the command has {@code --abandon-volumes}
 */
public record Consent(
    Level level, Set<NodeName> named, Set<String> accepted, boolean abandonsVolumes) {
  /** How the plan is confirmed. */
  public enum Level {
    /** There is no terminal and no {@code --yes}. */
    NONE,
    /** The plan was confirmed in advance, as with {@code --yes}. */
    YES,
    /** A person reads the plan, which names each server and each loss. */
    REVIEWED
  }

  public Consent {
    named = Set.copyOf(named);
    accepted = Set.copyOf(accepted);
  }

  /** Without an option that accepts a loss. */
  public Consent(Level level, Set<NodeName> named) {
    this(level, named, Set.of(), false);
  }

  /** The same options for a plan that nobody reads. */
  Consent withoutReview() {
    return new Consent(Level.NONE, named, accepted, abandonsVolumes);
  }
}
