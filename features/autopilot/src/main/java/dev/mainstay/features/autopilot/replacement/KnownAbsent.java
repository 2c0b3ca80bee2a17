package dev.mainstay.features.autopilot.replacement;

import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Host;
import dev.mainstay.ssh.Hosts;
import java.util.Set;

/**
 * Connections that do not wait for machines that were just found to be missing. Closing them leaves
 * {@code hosts} open.
 */
public record KnownAbsent(Hosts hosts, Set<NodeName> absent) implements Hosts {
  /** Another machine at such an address would otherwise block every plan. */
  @Override
  public Host login(NodeSpec node) throws InterruptedException {
    if (absent.contains(node.name())) {
      throw missing(node);
    }
    return hosts.login(node);
  }

  @Override
  public void close() {}

  /** The failure of a machine that is not at its address. */
  private static Failure missing(NodeSpec machine) {
    return new Failure.Unreachable(
        ReplacementError.AUTOPILOT_NODE_MISSING,
        machine.label(),
        "does not respond at this address",
        "Check its power and its network.",
        true);
  }
}
