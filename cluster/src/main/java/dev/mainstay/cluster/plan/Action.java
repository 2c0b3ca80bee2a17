package dev.mainstay.cluster.plan;

import dev.mainstay.model.NodeSpec;
import java.util.Optional;
import java.util.Set;

/**
 * What a step of a plan does. Each feature has a family of its own, sealed under its marker here,
 * so that whoever carries out plans has to say who does it.
 */
public sealed interface Action {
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

  /** The node whose pods it moves elsewhere, if it does that. */
  default Optional<NodeSpec> drains() {
    return Optional.empty();
  }

  /** Whether it changes nothing and only waits until the cluster is well. */
  default boolean isLook() {
    return false;
  }

  /** What prepares hosts. */
  non-sealed interface OfHosts extends Action {}

  /** What lets nodes join, change, move and leave. */
  non-sealed interface OfNodes extends Action {}

  /** What is changed through the cluster's API. */
  non-sealed interface OfAddons extends Action {}

  /** What renews certificates. */
  non-sealed interface OfCertificates extends Action {}

  /** What gives nodes in use another version or other settings. */
  non-sealed interface OfUpgrades extends Action {}

  /** What restores and recoveries of etcd do; no plan of changes has it. */
  non-sealed interface OfEtcd extends Action {}

  /** Gives the cluster the Node of a node again that it no longer has. */
  record RegisterNode(NodeSpec node) implements Action {}

  /** Keeps a verified copy of etcd's data on a master, before something that may cost it. */
  record SnapshotEtcd(NodeSpec node, String occasion) implements Action {}

  /** Waits until every node, member, proxy and add-on is as it should be. */
  record Verify() implements Action {
    @Override
    public boolean isLook() {
      return true;
    }
  }
}
