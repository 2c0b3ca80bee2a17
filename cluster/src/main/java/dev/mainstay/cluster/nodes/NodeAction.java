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

/** What a step does by which a node joins, changes, moves or leaves. */
public sealed interface NodeAction extends Action.OfNodes {
  /** Takes away what an unfinished init or join left, in the cluster and on the host. */
  record CleanUp(NodeSpec node) implements NodeAction {}

  /**
   * Makes the cluster's first master.
   *
   * @param rebuild from what; empty for a new cluster
   */
  record Initialise(NodeSpec node, Optional<Rebuild> rebuild) implements NodeAction {}

  record JoinMaster(NodeSpec node) implements NodeAction {}

  record JoinWorker(NodeSpec node) implements NodeAction {}

  /** Unbinds a master from its address and lets its proxy lead to itself. */
  record FinishMaster(NodeSpec node) implements NodeAction {}

  /**
   * Gives a master's static pods new manifests and starts them anew.
   *
   * @param containers those that have to begin anew
   * @param from the address that the master had before, if it moved
   * @param quorumIsLost whether there is nobody to wait for
   */
  record AmendMaster(
      NodeSpec node,
      List<HostFile> manifests,
      Set<String> containers,
      Optional<String> from,
      boolean quorumIsLost)
      implements NodeAction {}

  /** Makes a worker take its host's new address. */
  record MoveWorker(NodeSpec node) implements NodeAction {}

  /** Points a worker's kubelet to the cluster's endpoint. */
  record PointKubelet(NodeSpec node) implements NodeAction {}

  /** Closes on every node what is left of connections to addresses that nodes no longer have. */
  record CloseStaleConnections(Set<String> addresses) implements NodeAction {}

  /**
   * Lets a node's pods go elsewhere.
   *
   * @param patience how long they may take
   */
  record Drain(NodeSpec node, Duration patience) implements NodeAction {
    @Override
    public Optional<NodeSpec> drains() {
      return Optional.of(node);
    }
  }

  /**
   * Takes a master out of service, so that it can leave and no request is lost.
   *
   * @param memberIds those of its etcd members, decimal
   * @param timeouts with which its proxy leads to the others from then on
   */
  record RetireMaster(NodeSpec node, Set<String> memberIds, ProxyTimeouts timeouts)
      implements NodeAction {
    public RetireMaster {
      memberIds = Set.copyOf(memberIds);
    }
  }

  /**
   * Removes what etcd knows of a node.
   *
   * @param memberIds decimal
   */
  record RemoveMember(NodeSpec node, Set<String> memberIds) implements NodeAction {
    public RemoveMember {
      memberIds = Set.copyOf(memberIds);
    }
  }

  /** Deletes the Node of a machine that is no longer one. */
  record DeleteNode(NodeSpec node) implements NodeAction {
    @Override
    public boolean endsNode() {
      return true;
    }
  }

  /**
   * Keeps a node that was to leave.
   *
   * @param retired whether it is a master whose static pods were stopped for that
   */
  record ReturnNode(NodeSpec node, boolean retired) implements NodeAction {}

  /**
   * Gives a host back as it was before Mainstay, if it is still what it was seen to be.
   *
   * @param hostsText the text of /etc/hosts without our block
   * @param hostsBefore the sha256 of the text of /etc/hosts that was seen, which must still be
   *     there
   * @param clusterId of the cluster that it was seen to belong to; empty where it did not say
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
          seen.hostsFile().withoutBlock().text(),
          HostFile.hosts(seen.hostsFile().text()).sha256(),
          seen.identity().map(NodeIdentity::clusterId).orElse(""));
    }
  }
}
