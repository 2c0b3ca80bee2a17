package dev.mainstay.cluster.nodes;

import dev.mainstay.cluster.hosts.HostFacts;
import dev.mainstay.cluster.hosts.NodeIdentity;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.proxy.ProxyTimeouts;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.model.NodeSpec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The actions that join, reconfigure, move and remove nodes. */
public sealed interface NodeAction extends Action.OfNodes {
  /** Removes the leftovers of an unfinished init or join, in the cluster and on the host. */
  record CleanUp(NodeSpec node) implements NodeAction {}

  /**
   * Initializes the first master.
   *
   * @param rebuild the backup to rebuild from; empty for a new cluster
   */
  record Initialise(NodeSpec node, Optional<Rebuild> rebuild) implements NodeAction {}

  record JoinMaster(NodeSpec node) implements NodeAction {}

  record JoinWorker(NodeSpec node) implements NodeAction {}

  /**
   * Reconfigures a master to use its name instead of its address, and points its proxy to its own
   * API server.
   */
  record FinishMaster(NodeSpec node) implements NodeAction {}

  /**
   * Restarts a master's static pods with new manifests.
   *
   * @param containers the containers to restart
   * @param from the address that the master had before, if it moved
   * @param quorumIsLost whether etcd has no quorum, so that the other masters are not waited for
   */
  record AmendMaster(
      NodeSpec node,
      List<HostFile> manifests,
      Set<String> containers,
      Optional<String> from,
      boolean quorumIsLost)
      implements NodeAction {
    @Override
    public List<HostFile> writtenFiles() {
      return manifests;
    }
  }

  /** Moves a worker to its host's new address. */
  record MoveWorker(NodeSpec node) implements NodeAction {}

  /** Points a worker's kubelet to the cluster's endpoint. */
  record PointKubelet(NodeSpec node) implements NodeAction {}

  /**
   * Sets the file permissions of a security profile.
   *
   * @param etcdUser whether the user etcd owns the etcd data directory
   */
  record RestrictFiles(NodeSpec node, boolean etcdUser) implements NodeAction {}

  /** Closes, on every node, the connections to addresses that nodes no longer have. */
  record CloseStaleConnections(Set<String> addresses) implements NodeAction {}

  /**
   * Evicts the pods of a node.
   *
   * @param patience the drain timeout
   */
  record Drain(NodeSpec node, Duration patience) implements NodeAction {
    @Override
    public Optional<NodeSpec> drains() {
      return Optional.of(node);
    }
  }

  /**
   * Takes a master out of service gracefully, so that no request fails when it is removed.
   *
   * @param memberIds the decimal IDs of its etcd members
   * @param timeouts the timeouts with which its proxy forwards to the other masters afterwards
   */
  record RetireMaster(NodeSpec node, Set<String> memberIds, ProxyTimeouts timeouts)
      implements NodeAction {
    public RetireMaster {
      memberIds = Set.copyOf(memberIds);
    }
  }

  /**
   * Removes the etcd members of a node.
   *
   * @param memberIds decimal
   */
  record RemoveMember(NodeSpec node, Set<String> memberIds) implements NodeAction {
    public RemoveMember {
      memberIds = Set.copyOf(memberIds);
    }
  }

  /** Deletes the Node object of a removed machine. */
  record DeleteNode(NodeSpec node) implements NodeAction {
    @Override
    public boolean endsNode() {
      return true;
    }
  }

  /**
   * Returns a node to service after its removal was canceled.
   *
   * @param retired whether it is a master whose static pods were already stopped
   */
  record ReturnNode(NodeSpec node, boolean retired) implements NodeAction {}

  /**
   * Restores a host to its state before Mainstay, unless it has changed since it was inspected.
   *
   * @param hostsText the text of /etc/hosts without our block
   * @param hostsBefore the SHA-256 of /etc/hosts when it was inspected; the file must still match
   *     it
   * @param clusterId the ID of the cluster that the host belonged to when inspected; empty if
   *     unknown
   */
  record Reset(NodeSpec node, String hostsText, String hostsBefore, String clusterId)
      implements NodeAction {
    @Override
    public boolean endsNode() {
      return true;
    }

    public static Reset of(NodeSpec node, HostFacts seen) {
      return new Reset(
          node,
          seen.network().hostsFile().withoutBlock().text(),
          HostFile.hosts(seen.network().hostsFile().text()).sha256(),
          seen.identity().map(NodeIdentity::clusterId).orElse(""));
    }
  }
}
