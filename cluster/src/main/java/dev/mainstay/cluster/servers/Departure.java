package dev.mainstay.cluster.servers;

import dev.mainstay.cluster.nodes.gate.Loss;
import dev.mainstay.cluster.nodes.gate.Removal;
import dev.mainstay.cluster.providers.Server;
import dev.mainstay.model.NodeName;
import java.util.List;
import java.util.Optional;

/**
 * A removal that concerns a group.
 *
 * @param server empty if it no longer exists
 * @param successor the node that must be Ready before this one leaves
 */
public record Departure(Removal removal, Optional<Server> server, Optional<NodeName> successor) {
  /** A server that is not a node. */
  public static Departure stray(Server server, List<Loss> data) {
    Removal.Cause cause = Labels.isLeaving(server) ? Removal.Cause.BEGUN : Removal.Cause.STRAY;
    return new Departure(
        new Removal(Labels.node(server), cause, false, data),
        Optional.of(server),
        Optional.empty());
  }

  public NodeName node() {
    return removal.node();
  }
}
