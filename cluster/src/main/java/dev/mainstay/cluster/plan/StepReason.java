package dev.mainstay.cluster.plan;

import dev.mainstay.engine.Reason;

/** The reasons why a step is in a plan. A feature may also declare its own. */
public enum StepReason implements Reason {
  /** The host lacks artifacts of the bundle, or has changed ones. */
  ARTIFACTS_MISSING,
  /** The host was never prepared. */
  HOST_NOT_PREPARED,
  /** Files, units or the hosts block are not as they should be. */
  HOST_DIFFERS,
  /** The file describes a cluster that does not exist. */
  CLUSTER_MISSING,
  /** The file has a node that the cluster has not. */
  NODE_MISSING,
  /** The node is there, and the cluster has no Node of it. */
  NODE_FORGOTTEN,
  /** An earlier run began to make this node and did not end. */
  JOIN_UNFINISHED,
  /** kubeadm is done with this master, Mainstay is not. */
  MASTER_NOT_FINISHED,
  /** The node is at another address than when it was finished. */
  ADDRESS_CHANGED,
  /** A static pod's manifest, or what the running pod sees, is not as it should be. */
  STATIC_POD_DIFFERS,
  /** A kubeconfig leads to another server than it should. */
  KUBECONFIG_DIFFERS,
  /** The node runs another version of Kubernetes than the file says. */
  VERSION_DIFFERS,
  /** The user wants a host rebooted. */
  REBOOT_ASKED,
  /** The user or a maintenance window requests operating system updates. */
  OS_UPDATE_ASKED,
  /** A spare does not have the current artifacts. */
  SPARE_NOT_PREPARED,
  /** Pods have no network, or another one than the file says. */
  NETWORK_DIFFERS,
  /** NetworkPolicies are not enforced as the file specifies. */
  POLICIES_DIFFER,
  /** The file has an add-on that is not installed. */
  ADDON_MISSING,
  /** The chart, the manifests or the values of an add-on have changed. */
  ADDON_DIFFERS,
  /** Objects of an add-on were changed or deleted outside of Mainstay. */
  ADDON_DRIFTED,
  /** The last installation or upgrade of an add-on failed or was interrupted. */
  ADDON_UNFINISHED,
  /** An add-on is installed, but is no longer in the file. */
  ADDON_UNWANTED,
  /** No host knows a nameserver, and CoreDNS would not start. */
  NO_NAMESERVER,
  /** All pods of the cluster's DNS are on one node, though others could have some. */
  DNS_ON_ONE_NODE,
  /** The file has other settings of a component than the cluster. */
  SETTINGS_DIFFER,
  /** A node lacks labels, annotations or taints of the file, or has some that went from it. */
  LABELS_DIFFER,
  /** The cluster's own copy of its description is old. */
  DESCRIPTION_DIFFERS,
  /** A certificate ends soon. */
  CERTIFICATE_DUE,
  /** A certificate no longer counts. */
  CERTIFICATE_ENDED,
  /** A certificate, key or kubeconfig is missing, empty or truncated. */
  CERTIFICATE_DAMAGED,
  /** A kubelet's request for a serving certificate needs approval. */
  CERTIFICATE_REQUESTED,
  /** A worker cannot replace an expired kubelet certificate by itself. */
  RECOVERY_TOKEN_MISSING,
  /** The apiserver's certificate is not for all names that the file wants. */
  CERTIFICATE_LACKS_NAMES,
  /** A component runs with an older certificate than lies on disk. */
  CERTIFICATE_NOT_IN_USE,
  /** Nothing is due, but the user wants new certificates. */
  RENEWAL_ASKED,
  /** The user wants new CAs, or the old ones back. */
  CA_ROTATION_ASKED,
  /** The cluster has a node and the file has not. */
  NODE_UNWANTED,
  /** The user wants another machine, or the same one anew, under a node's name. */
  REPLACEMENT_ASKED,
  /** The file has moved a node between masters and workers. */
  ROLE_CHANGED,
  /** A node was to leave and the file has it again. */
  REMOVAL_ABANDONED,
  /** etcd has one copy, and a change of its members is ahead. */
  ONLY_COPY,
  /** Something was changed, so that the whole has to be looked at. */
  CLUSTER_CHANGED,
  /** Everything is in place, but not everything is well (yet). */
  CLUSTER_NOT_WELL,
  /** The user wants etcd as a snapshot has it. */
  RESTORE_ASKED,
  /** etcd has lost its quorum for good, and the user wants to go on with what survived. */
  QUORUM_LOST,
  /** The user wants room in etcd's database. */
  DEFRAGMENTATION_ASKED,
  /** Secrets are not stored as the file specifies, or the masters have different keys. */
  ENCRYPTION_DIFFERS,
  /** The user wants Secrets encrypted with a new key. */
  KEY_ROTATION_ASKED,
  /** The node belongs to a kubeadm cluster that Mainstay does not manage yet. */
  NODE_NOT_ADOPTED,
  /** The user wants to run the cluster without Mainstay. */
  RELEASE_ASKED,
  /** The user wants the host back. */
  RESET_ASKED
}
