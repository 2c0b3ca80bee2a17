package dev.mainstay.cluster.gate;

import dev.mainstay.model.NodeName;
import java.util.Optional;

/**
 * A removal that has passed the {@link RemovalGate}, and that ends with the deletion of a machine.
 *
 * @param successor the node that must be Ready before this one leaves
 */
public record AllowedRemoval(Removal removal, Optional<NodeName> successor, Power machine) {
  /** What the provider reports about the machine. */
  public enum Power {
    ON,
    OFF,
    DELETED
  }

  public NodeName node() {
    return removal.node();
  }
}
