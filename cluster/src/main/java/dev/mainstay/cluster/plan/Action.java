package dev.mainstay.cluster.plan;

import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.model.NodeSpec;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What a step of a plan does. Each feature declares its actions in a sealed interface that extends
 * one of the interfaces here. The compiler therefore checks that a step runner handles the actions
 * of every feature.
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

  /** Actions that install, upgrade and remove the Helm releases of add-ons. */
  non-sealed interface OfCharts extends Action {}

  /** Actions that prepare hosts. */
  non-sealed interface OfHosts extends Action {}

  /** Actions that apply the {@code host} key of the cluster file. */
  non-sealed interface OfPreparation extends Action {}

  /** Actions that change RuntimeClasses. */
  non-sealed interface OfRuntimes extends Action {}

  /** Actions that join, reconfigure, move and remove nodes. */
  non-sealed interface OfNodes extends Action {}

  /** Actions that change objects through the Kubernetes API. */
  non-sealed interface OfAddons extends Action {}

  /** Actions that switch the enforcement of NetworkPolicies. */
  non-sealed interface OfPolicies extends Action {}

  /** Actions that set up and remove the virtual IP. */
  non-sealed interface OfVirtualIp extends Action {}

  /** Actions that adopt a kubeadm cluster. */
  non-sealed interface OfAdoption extends Action {}

  /** Actions that release a cluster. They never appear in a plan of {@code apply}. */
  non-sealed interface OfRelease extends Action {}

  /** Actions that renew certificates. */
  non-sealed interface OfCertificates extends Action {}

  /** Actions that change the version or the settings of running nodes. */
  non-sealed interface OfUpgrades extends Action {}

  /** Actions that change how Secrets are encrypted. */
  non-sealed interface OfSecrets extends Action {}

  /** Actions that restore or recover etcd. They never appear in a plan of {@code apply}. */
  non-sealed interface OfEtcd extends Action {}

  /** Actions that rotate the CAs. They never appear in a plan of {@code apply}. */
  non-sealed interface OfRotation extends Action {}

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
