package dev.mainstay.cluster.pipeline;

/** A state of the cluster that later steps of a plan can wait for. */
public enum Milestone {
  /** New hosts are ready for Mainstay to install its files. */
  NEW_HOSTS_PREPARED,
  /** The firewalls accept the nodes that move or leave. */
  PEERS_ADMITTED,
  /** No node drops the unencrypted packets of pods. */
  ENCRYPTION_STOPPED,
  /** Nodes that an interrupted run had started to remove or drain are back in service. */
  NODES_RETURNED,
  /** The volumes that must survive no longer depend on the nodes that leave. */
  VOLUMES_SAVED,
  /** The servers of the drained nodes have passed their last checks. */
  SERVERS_RELEASED,
  NODES_REMOVED,
  /** The existing masters have the files with which they find each other. */
  MASTERS_CONNECTED,
  /** The masters have the keys that an API server needs when it starts. */
  KEYS_DISTRIBUTED,
  /** The expired certificates that kept all API servers down are renewed. */
  API_RESTORED,
  CERTIFICATES_RENEWED,
  /** Masters that moved, or whose static pods differed, run with their new configuration. */
  MASTERS_RECONFIGURED,
  /** The API objects that nodes and system pods need are intact. */
  OBJECTS_RESTORED,
  /** Every host has its artifacts, files and images. */
  HOSTS_PREPARED,
  /** Running nodes have what their kubelets need before they get new settings. */
  RUNNING_HOSTS_PREPARED,
  /** The first master of a new cluster runs. */
  CLUSTER_CREATED,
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
  MASTERS_JOINED,
  WORKERS_JOINED,
  /** The cluster has another schedulable node. No step reaches this if no node joins. */
  SECOND_NODE_JOINED,
  NETWORK_APPLIED,
  /** The API objects match the cluster file, so the file can be stored. */
  API_CONFIGURED
}
