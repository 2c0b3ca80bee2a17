package dev.mainstay.cluster.plan;

import dev.mainstay.engine.Plan;

/** The reasons why a step is in a plan. A feature may also declare its own. */
public enum StepReason implements ClusterReason {
  /** The host lacks artifacts of the bundle, or has changed ones. */
  ARTIFACTS_MISSING(Autonomy.FOR_UPGRADE_OR_IF_HARMLESS),
  /** The host was never prepared. */
  HOST_NOT_PREPARED(Autonomy.NEVER),
  /** Files, units or the hosts block are not as they should be. */
  HOST_DIFFERS(Autonomy.IF_HARMLESS_TO_HOST),
  /** The file describes a cluster that does not exist. */
  CLUSTER_MISSING(Autonomy.NEVER),
  /** The file has a node that the cluster has not. */
  NODE_MISSING(Autonomy.NEVER),
  /** The node is there, and the cluster has no Node of it. */
  NODE_FORGOTTEN(Autonomy.NEVER),
  /** The kubelet has created its Node again, without its role or with another pod range. */
  NODE_REGISTERED_AGAIN(Autonomy.NEVER),
  /** An earlier run began to make this node and did not end. */
  JOIN_UNFINISHED(Autonomy.NEVER),
  /** kubeadm is done with this master, Mainstay is not. */
  MASTER_NOT_FINISHED(Autonomy.NEVER),
  /** The node is at another address than when it was finished. */
  ADDRESS_CHANGED(Autonomy.FOR_MOVE),
  /** A static pod's manifest, or what the running pod sees, is not as it should be. */
  STATIC_POD_DIFFERS(Autonomy.FOR_MOVE_WITHOUT_FILES),
  /** A kubeconfig leads to another server than it should. */
  KUBECONFIG_DIFFERS(Autonomy.NEVER),
  /** The node runs another version of Kubernetes than the file says. */
  VERSION_DIFFERS(Autonomy.FOR_UPGRADE),
  /** The user wants a host rebooted. */
  REBOOT_ASKED(Autonomy.NEVER),
  /** The user or a maintenance window requests operating system updates. */
  OS_UPDATE_ASKED(Autonomy.FOR_OS_UPDATE),
  /** A spare does not have the current artifacts. */
  SPARE_NOT_PREPARED(Autonomy.FOR_SPARE),
  /** Pods have no network, or another one than the file says. */
  NETWORK_DIFFERS(Autonomy.FOR_UPGRADE),
  /** NetworkPolicies are not enforced as the file specifies. */
  POLICIES_DIFFER(Autonomy.FOR_UPGRADE),
  /** An API object of the cluster's own components is missing or broken. */
  OBJECT_DAMAGED(Autonomy.NEVER),
  /** A static pod manifest or a file of the kubelet is missing. */
  NODE_FILE_LOST(Autonomy.NEVER),
  /** The file has an add-on that is not installed. */
  ADDON_MISSING(Autonomy.NEVER),
  /** The chart, the manifests or the values of an add-on have changed. */
  ADDON_DIFFERS(Autonomy.NEVER),
  /** Objects of an add-on were changed or deleted outside of Mainstay. */
  ADDON_DRIFTED(Autonomy.NEVER),
  /** The last installation or upgrade of an add-on failed or was interrupted. */
  ADDON_UNFINISHED(Autonomy.NEVER),
  /** An add-on is installed, but is no longer in the file. */
  ADDON_UNWANTED(Autonomy.NEVER),
  /** A node that serves the ingress is not a target of the load balancer. */
  TARGET_MISSING(Autonomy.NEVER),
  /** No host knows a nameserver, and CoreDNS would not start. */
  NO_NAMESERVER(Autonomy.ALWAYS),
  /** All pods of the cluster's DNS are on one node, though others could have some. */
  DNS_ON_ONE_NODE(Autonomy.ALWAYS),
  /** The file has other settings of a component than the cluster. */
  SETTINGS_DIFFER(Autonomy.IF_IMPLIED),
  /** A node lacks labels, annotations or taints of the file, or has some that went from it. */
  LABELS_DIFFER(Autonomy.ALWAYS),
  /** The cluster's own copy of its description is old. */
  DESCRIPTION_DIFFERS(Autonomy.ALWAYS),
  /** A certificate ends soon. */
  CERTIFICATE_DUE(Autonomy.WITH_AUTOMATIC_RENEWAL),
  /** A certificate no longer counts. */
  CERTIFICATE_ENDED(Autonomy.WITH_AUTOMATIC_RENEWAL),
  /** A certificate, key or kubeconfig is missing, empty or truncated. */
  CERTIFICATE_DAMAGED(Autonomy.NEVER),
  /** A kubelet's request for a serving certificate needs approval. */
  CERTIFICATE_REQUESTED(Autonomy.ALWAYS),
  /** A worker cannot replace an expired kubelet certificate by itself. */
  RECOVERY_TOKEN_MISSING(Autonomy.ALWAYS),
  /** The apiserver's certificate is not for all names that the file wants. */
  CERTIFICATE_LACKS_NAMES(Autonomy.NEVER),
  /** A component runs with an older certificate than lies on disk. */
  CERTIFICATE_NOT_IN_USE(Autonomy.WITH_AUTOMATIC_RENEWAL),
  /** Nothing is due, but the user wants new certificates. */
  RENEWAL_ASKED(Autonomy.NEVER),
  /** The user wants new CAs, or the old ones back. */
  CA_ROTATION_ASKED(Autonomy.NEVER),
  /** The cluster has a node and the file has not. */
  NODE_UNWANTED(Autonomy.FOR_REPLACED_MEMBER),
  /** The user wants another machine, or the same one anew, under a node's name. */
  REPLACEMENT_ASKED(Autonomy.NEVER),
  /** The file has moved a node between masters and workers. */
  ROLE_CHANGED(Autonomy.NEVER),
  /** A node was to leave and the file has it again. */
  REMOVAL_ABANDONED(Autonomy.FOR_MAINTENANCE),
  /** etcd has one copy, and a change of its members is ahead. */
  ONLY_COPY(Autonomy.NEVER),
  /** Something was changed, so that the whole has to be looked at. */
  CLUSTER_CHANGED(Autonomy.ALWAYS),
  /** Everything is in place, but not everything is well (yet). */
  CLUSTER_NOT_WELL(Autonomy.ALWAYS),
  /** The user wants etcd as a snapshot has it. */
  RESTORE_ASKED(Autonomy.NEVER),
  /** etcd has lost its quorum for good, and the user wants to go on with what survived. */
  QUORUM_LOST(Autonomy.NEVER),
  /** The user wants room in etcd's database. */
  DEFRAGMENTATION_ASKED(Autonomy.NEVER),
  /** Secrets are not stored as the file specifies, or the masters have different keys. */
  ENCRYPTION_DIFFERS(Autonomy.NEVER),
  /** The user wants Secrets encrypted with a new key. */
  KEY_ROTATION_ASKED(Autonomy.NEVER),
  /** The node belongs to a kubeadm cluster that Mainstay does not manage yet. */
  NODE_NOT_ADOPTED(Autonomy.NEVER),
  /** The user wants to run the cluster without Mainstay. */
  RELEASE_ASKED(Autonomy.NEVER),
  /** The user wants the host back. */
  RESET_ASKED(Autonomy.NEVER);

  private final Autonomy autonomy;

  StepReason(Autonomy autonomy) {
    this.autonomy = autonomy;
  }

  /** Whether {@code plan} changes the files of a node, or the stored configuration. */
  public static boolean appliesFile(Plan<Action> plan) {
    return plan.steps().stream()
        .anyMatch(step -> step.reason() == HOST_DIFFERS || step.reason() == DESCRIPTION_DIFFERS);
  }

  @Override
  public Autonomy autonomy() {
    return autonomy;
  }
}
