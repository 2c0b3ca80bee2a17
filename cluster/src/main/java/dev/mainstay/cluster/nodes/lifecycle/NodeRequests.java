package dev.mainstay.cluster.nodes.lifecycle;

import dev.mainstay.cluster.gate.AllowedRemoval;
import dev.mainstay.cluster.gate.VolumeHandling;
import dev.mainstay.cluster.nodes.join.Rebuild;
import dev.mainstay.model.NodeName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What the user has requested for nodes, apart from the cluster file.
 *
 * @param rebuild the backup that a new cluster starts from
 * @param allowed the removals that end with the deletion of a machine
 */
public record NodeRequests(
    Duration drainTimeout,
    Set<NodeName> rebooted,
    Set<NodeName> osUpdated,
    Optional<Rebuild> rebuild,
    VolumeHandling volumes,
    List<AllowedRemoval> allowed) {}
