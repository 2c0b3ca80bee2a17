package dev.mainstay.cluster.autopilot.run;

import dev.mainstay.cluster.autopilot.policy.Decide;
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
      throw Decide.missing(node);
    }
    return hosts.login(node);
  }

  @Override
  public void close() {}
}
