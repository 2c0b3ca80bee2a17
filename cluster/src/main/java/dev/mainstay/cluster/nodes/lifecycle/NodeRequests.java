package dev.mainstay.cluster.nodes.lifecycle;

import dev.mainstay.cluster.nodes.join.Rebuild;
import dev.mainstay.cluster.volumes.VolumeHandling;
import dev.mainstay.model.NodeName;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * What the user has requested for nodes, apart from the cluster file.
 *
 * @param rebuild the backup that a new cluster starts from
 */
public record NodeRequests(
    Duration drainTimeout,
    Set<NodeName> rebooted,
    Set<NodeName> osUpdated,
    Optional<Rebuild> rebuild,
    VolumeHandling volumes) {
  public NodeRequests(
      Duration drainTimeout,
      Set<NodeName> rebooted,
      Set<NodeName> osUpdated,
      Optional<Rebuild> rebuild) {
    this(drainTimeout, rebooted, osUpdated, rebuild, VolumeHandling.DEFAULT);
  }
}
