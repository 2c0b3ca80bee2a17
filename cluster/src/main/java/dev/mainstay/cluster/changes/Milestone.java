package dev.mainstay.cluster.changes;

/**
 * A state of the cluster that later steps of a plan can wait for. {@link PlanOrder} says which
 * steps reach it.
 */
enum Milestone {
  /** Nodes that an interrupted run had started to remove or drain are back in service. */
  NODES_RETURNED,
  /** No worker's proxy forwards to a master that is being removed. */
  PROXIES_UPDATED,
  /** etcd has no member of a master that is being removed. */
  MEMBERS_REMOVED,
  NODES_REMOVED,
  CERTIFICATES_RENEWED,
  /** Masters that moved, or whose static pods differed, run with their new configuration. */
  MASTERS_RECONFIGURED,
  /** Every host has its artifacts, files and images. */
  HOSTS_PREPARED,
  /** No master is being created, reconfigured or removed, so etcd can tolerate a restart. */
  MASTERS_STABLE,
  /** An API server responds, and no master is still to be upgraded or rebooted. */
  API_AVAILABLE,
  MASTERS_UPGRADED,
  KUBELETS_CONFIGURED,
  HOSTS_REBOOTED,
  /** All upgrades, kubelet changes and reboots of running nodes are done. */
  NODES_UPDATED,
  /** kubeadm's ConfigMaps have the settings that joining nodes must use. */
  SETTINGS_STORED,
  MASTERS_JOINED
}
