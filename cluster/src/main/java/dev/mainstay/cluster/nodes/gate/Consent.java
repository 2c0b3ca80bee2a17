package dev.mainstay.cluster.nodes.gate;

import dev.mainstay.model.NodeName;
import java.util.Set;

/**
 * What the user has allowed for one plan.
 *
 * @param named the nodes in {@code --remove} and {@code --replace}, or all in a destruction
 */
public record Consent(Level level, Set<NodeName> named) {
  /** How the plan is confirmed. */
  public enum Level {
    /** There is no terminal and no {@code --yes}. */
    NONE,
    /** The plan was confirmed in advance, as with {@code --yes}. */
    YES,
    /** A person reads the plan, which names each server and its data. */
    REVIEWED
  }

  public Consent {
    named = Set.copyOf(named);
  }
}
