package dev.mainstay.cluster.nodes.remove;

import dev.mainstay.cluster.etcd.HandOverBackups;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.NodeIdentity;
import dev.mainstay.cluster.nodes.drain.DrainNode;
import dev.mainstay.cluster.proxy.ProxyTimeouts;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.NodeSpec;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/** The actions that remove a node, or cancel its removal. */
public sealed interface RemovalAction extends RunnableAction {
  /**
   * Evicts the pods of a node.
   *
   * @param patience the drain timeout
   */
  record Drain(NodeSpec node, Duration patience) implements RemovalAction {
    @Override
    public Optional<NodeSpec> drains() {
      return Optional.of(node);
    }
  }

  /** The same for a node whose server is deleted. It fails unless the pods run elsewhere. */
  record DrainServer(NodeSpec node, Duration timeout) implements RemovalAction {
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
      implements RemovalAction {}

  /**
   * Removes the etcd members of a node.
   *
   * @param memberIds decimal
   */
  record RemoveMember(NodeSpec node, Set<String> memberIds) implements RemovalAction {}

  /** Forbids the fencing of a node. The deletion of its Node ends that. */
  record SuspendFencing(NodeSpec node) implements RemovalAction {}

  /** Deletes the Node object of a removed machine. */
  record DeleteNode(NodeSpec node) implements RemovalAction {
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
  record ReturnNode(NodeSpec node, boolean retired) implements RemovalAction {}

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
      implements RemovalAction {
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

  /** Resets a master after {@code heir} has got its etcd backups. */
  record ResetMaster(Reset reset, NodeSpec heir) implements RemovalAction {
    @Override
    public boolean endsNode() {
      return true;
    }
  }

  @Override
  default boolean run(StepContext context, Progress progress) throws InterruptedException {
    RemoveNode steps =
        new RemoveNode(context.spec(), context.remote(), context.controlPlane(), context.observe());
    switch (this) {
      case Drain drain ->
          DrainNode.of(context).beforeRemoval(drain.node(), drain.patience(), progress);
      case DrainServer drain ->
          DrainNode.of(context).beforeDeletion(drain.node(), drain.timeout(), progress);
      case RetireMaster retirement -> steps.retire(retirement, progress);
      case RemoveMember removal -> steps.removeMember(removal, progress);
      case SuspendFencing(NodeSpec node) -> steps.suspendFencing(node);
      case DeleteNode(NodeSpec node) -> steps.deleteNode(node);
      case ReturnNode node -> steps.putBack(node, DrainNode.of(context));
      case ResetMaster(Reset reset, NodeSpec heir) -> {
        new HandOverBackups(context.remote(), reset.node(), heir).run(progress);
        ResetCluster.reset(context.remote(), reset);
      }
      case Reset reset -> ResetCluster.reset(context.remote(), reset);
    }
    return true;
  }
}
