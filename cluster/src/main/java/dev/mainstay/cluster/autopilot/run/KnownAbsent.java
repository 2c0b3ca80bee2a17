package dev.mainstay.cluster.autopilot.run;

import dev.mainstay.cluster.autopilot.AutopilotError;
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
      throw new Failure.Unreachable(
          AutopilotError.AUTOPILOT_NODE_MISSING,
          node.label(),
          "does not respond at this address",
          "Check its power and its network. Autopilot keeps watching it.",
          true);
    }
    return hosts.login(node);
  }

  @Override
  public void close() {}
}
