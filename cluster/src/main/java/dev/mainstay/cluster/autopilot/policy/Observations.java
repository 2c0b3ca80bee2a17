package dev.mainstay.cluster.autopilot.policy;

import dev.mainstay.cluster.discovery.FindNodes;
import dev.mainstay.cluster.failover.DeadVotes;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import java.util.List;
import java.util.Optional;

/**
 * The facts for one decision. Each is queried only if it is needed. A query that fails throws a
 * {@code Failure}.
 */
public interface Observations {
  /** Which nodes and spares respond at their known addresses. */
  FindNodes.Presence presence();

  /**
   * Looks for the missing machines. Unless it is urgent, a search may be left to a later round, and
   * then finds nothing.
   */
  FindNodes.Found search(boolean isUrgent) throws InterruptedException;

  /** How long each master has seen {@code node} dead. */
  DeadVotes votes(NodeSpec node) throws InterruptedException;

  /** The members of etcd; empty if the API is down. */
  List<ClusterApi.Member> members() throws InterruptedException;

  List<String> localVolumes(NodeSpec node);

  List<NodeName> readySpares() throws InterruptedException;

  /** One of the reasons why the status is not healthy. */
  Optional<String> whyDegraded() throws InterruptedException;

  /**
   * A node or an etcd member that is down. Unlike the status, this accepts unfinished maintenance.
   */
  Optional<String> whyIncomplete() throws InterruptedException;

  KubernetesVersion newestPatch() throws InterruptedException;
}
