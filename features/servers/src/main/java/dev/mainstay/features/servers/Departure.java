package dev.mainstay.features.servers;

import dev.mainstay.cluster.gate.AllowedRemoval;
import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.cluster.gate.Removal;
import dev.mainstay.features.servers.providers.Server;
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

  /** The same for a plan, after the gate has allowed it. */
  public AllowedRemoval allowed() {
    return new AllowedRemoval(
        removal,
        successor,
        server
            .map(one -> one.hasState("off") ? AllowedRemoval.Power.OFF : AllowedRemoval.Power.ON)
            .orElse(AllowedRemoval.Power.DELETED));
  }

  public NodeName node() {
    return removal.node();
  }
}
