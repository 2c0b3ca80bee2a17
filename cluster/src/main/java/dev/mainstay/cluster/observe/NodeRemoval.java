package dev.mainstay.cluster.observe;

import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.provider.NodeGroups;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A machine to be removed from the cluster.
 *
 * @param node its name, role and last known address
 * @param host the state of its host; empty if the host is unreachable or was already reset
 * @param silence why its host could not be inspected; the node is then removed without a reset
 * @param hasNode whether the API has a Node of its name
 * @param memberIds the decimal IDs of its etcd members; a healthy cluster has at most one
 */
public record NodeRemoval(
    NodeSpec node,
    Cause cause,
    Optional<HostFacts> host,
    Optional<Failure> silence,
    boolean hasNode,
    Set<String> memberIds) {

  /** The reason for the removal. */
  public enum Cause {
    /** The file has no entry of its name. */
    REMOVED,
    /** Another machine takes its name, and {@code --replace} says so. */
    REPLACED,
    /** The same machine is made a node anew, and {@code --replace} says so. */
    REBUILT,
    /** The machine is reset, and joins with the other role. The removal has its old role. */
    ROLE_CHANGED
  }

  public NodeRemoval {
    memberIds = Set.copyOf(memberIds);
  }

  /** A removal whose host has not been inspected. */
  public NodeRemoval(NodeSpec node, Cause cause, boolean hasNode, Set<String> memberIds) {
    this(node, cause, Optional.empty(), Optional.empty(), hasNode, memberIds);
  }

  /** Whether its machine joins again, so that its disks stay in the cluster. */
  public boolean keepsMachine() {
    return cause == Cause.REBUILT || cause == Cause.ROLE_CHANGED;
  }

  /** Whether the node belongs to a group, or did so until the cluster file was edited. */
  public boolean hasServer(ClusterSpec spec, ClusterFacts facts) {
    return cause == Cause.REMOVED
        && Stream.concat(Stream.of(spec), facts.recorded().stream())
            .anyMatch(one -> NodeGroups.isInGroup(one, node.name()));
  }

  /** Whether its host answers and is a node. */
  public boolean serves() {
    return host.map(HostFacts::isNode).orElse(false);
  }

  /** This removal, with what was found out about its host in {@code looked}. */
  public NodeRemoval withHostOf(List<NodeRemoval> looked) {
    for (NodeRemoval other : looked) {
      if (other.node().name().equals(node.name())) {
        return new NodeRemoval(
            // what a host says of its own role counts more than what others remember
            other.host().isPresent() ? other.node() : node,
            cause,
            other.host(),
            other.silence(),
            hasNode,
            memberIds);
      }
    }
    return this;
  }

  /** Whether a silent machine may still be the node: not where another one has its address. */
  public boolean mayBeAlive() {
    return silence.map(Failure::isRetryable).orElse(false);
  }

  /** Whether nothing of it is left but a name in hosts files. */
  public boolean isForgotten() {
    return !hasNode && memberIds.isEmpty() && host.isEmpty();
  }
}
