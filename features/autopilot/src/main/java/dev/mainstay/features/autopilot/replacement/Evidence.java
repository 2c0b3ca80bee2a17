package dev.mainstay.features.autopilot.replacement;

import dev.mainstay.cluster.discovery.FindNodes;
import dev.mainstay.cluster.failover.ControllerReports;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import java.util.List;
import java.util.Optional;

/**
 * The facts about missing nodes. Each is queried only if it is needed. A query that fails throws a
 * {@code Failure}.
 */
public interface Evidence {
  /** Which nodes and spares respond at their known addresses. */
  FindNodes.Presence presence();

  ControllerReports reports() throws InterruptedException;

  /** Empty if no API server responds. */
  Optional<ClusterApi> api() throws InterruptedException;

  /**
   * Whether the SSH server at the address of a missing node provably belongs to another machine.
   */
  boolean hasLostAddress(NodeSpec node) throws InterruptedException;

  /** Phrases for the data that only {@code node} has, and that no policy lets autopilot give up. */
  List<String> localData(NodeSpec node) throws InterruptedException;

  List<NodeName> readySpares() throws InterruptedException;
}
