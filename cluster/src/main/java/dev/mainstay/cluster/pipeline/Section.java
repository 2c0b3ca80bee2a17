package dev.mainstay.cluster.pipeline;

/**
 * The parts of a plan, in the order in which they are planned and shown. Only milestones make a
 * step wait.
 */
public enum Section {
  /** Before anything is installed on a new host, and before a node is removed. */
  START,
  /** Nodes are removed, and the masters get their artifacts and files. */
  MASTER_HOSTS,
  MASTER_RECONFIGURATION,
  /** The workers get their artifacts and files, and a missing control plane is created. */
  CONTROL_PLANE,
  /** Running nodes are upgraded and rebooted, and masters join. */
  UPDATES,
  WORKER_JOINS,
  POD_NETWORK,
  CLUSTER_SETTINGS,
  /** The cluster is complete. Most features belong here. */
  WORKLOADS,
  /** Needs pods, which may not be able to run before the add-ons are installed. */
  AFTER_ADDONS,
  /** Needs a healthy cluster, and therefore follows all repairs. */
  MAINTENANCE,
  VERIFICATION,
  /** Nothing in the cluster waits for these steps. */
  SPARES
}
