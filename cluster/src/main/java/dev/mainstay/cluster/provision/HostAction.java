package dev.mainstay.cluster.provision;

import dev.mainstay.bundle.Artifact;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.model.NodeSpec;
import java.util.List;
import java.util.Map;

/** What a step does that prepares a host. */
public sealed interface HostAction extends Action.OfHosts {
  /**
   * Sends artifacts and installs archives and binaries; images wait on the host.
   *
   * @param binariesWait whether binaries do, too: the node's upgrade installs them
   * @param hosts how many hosts get artifacts in this plan
   * @param relayed the host where an interrupted delivery left an artifact, by its sha256
   */
  record Deliver(
      NodeSpec node,
      List<Artifact> artifacts,
      boolean binariesWait,
      int hosts,
      Map<String, NodeSpec> relayed)
      implements HostAction {}

  /**
   * Writes files and brings units up.
   *
   * @param drift what to repair
   * @param hostsBefore the sha256 of the text of /etc/hosts that was seen, which must still be
   *     there
   */
  record Configure(NodeSpec node, HostDrift drift, String hostsBefore) implements HostAction {}

  /** Gives images that were sent to containerd. */
  record ImportImages(NodeSpec node, List<Artifact> images) implements HostAction {}
}
