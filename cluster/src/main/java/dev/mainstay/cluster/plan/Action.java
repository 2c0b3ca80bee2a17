package dev.mainstay.cluster.plan;

import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.model.NodeSpec;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** What a step of a plan does, as data. */
public interface Action {
  /** Whether certificates of the step's node are renewed on purpose. */
  default boolean renewsCertificates() {
    return false;
  }

  /** The damaged CA and service account files that it restores on the step's node. */
  default Set<String> restoredFiles() {
    return Set.of();
  }

  /** Whether the step's node is no longer one of the cluster once it is done. */
  default boolean endsNode() {
    return false;
  }

  /** The name of the add-on that it removes, if it does that. */
  default Optional<String> removesAddon() {
    return Optional.empty();
  }

  /** The node whose pods it moves elsewhere, if it does that. */
  default Optional<NodeSpec> drains() {
    return Optional.empty();
  }

  /** Whether it changes nothing and only waits until the cluster is well. */
  default boolean isLook() {
    return false;
  }

  /** Lines that show which Kubernetes objects it changes, and how. They contain no secrets. */
  default List<String> diff() {
    return List.of();
  }

  /** Identifies what {@link #diff} shows, without generated values. */
  default List<String> signature() {
    return diff();
  }

  /**
   * The configuration files that it writes or deletes on the step's host. They may contain secrets.
   */
  default List<HostFile> writtenFiles() {
    return List.of();
  }

  /** Registers a node again whose Node object is missing from the cluster. */
  record RegisterNode(NodeSpec node) implements Action {}

  /** Saves a verified etcd snapshot on a master before an operation that could lose data. */
  record SnapshotEtcd(NodeSpec node, String occasion) implements Action {}

  /** Waits until every node, etcd member, local proxy and add-on is healthy. */
  record Verify() implements Action {
    @Override
    public boolean isLook() {
      return true;
    }
  }
}
