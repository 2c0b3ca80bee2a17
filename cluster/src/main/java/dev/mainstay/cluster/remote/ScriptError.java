package dev.mainstay.cluster.remote;

import dev.mainstay.model.ErrorCode;

/** Error codes for scripts that fail on a host. */
public enum ScriptError implements ErrorCode {
  ARTIFACT_NOT_ON_HOST,
  BACKUP_NEEDS_ENCRYPTION,
  BUCKET_REQUEST_FAILED,
  /** A program on the host rejected a certificate as expired or not yet valid. */
  CERTIFICATE_NOT_VALID,
  COMPONENT_SETTINGS_REJECTED,
  CONTAINERD_DROP_IN_INVALID,
  /** etcd refused a change of its members. */
  ETCD_MEMBER_DISCONNECTED,
  ETCD_MEMBER_NOT_REMOVED,
  ETCD_PEER_INACTIVE,
  ETCD_STILL_FULL,
  /** The etcd of the new Kubernetes version cannot read the existing data. */
  ETCD_VERSION_INCOMPATIBLE,
  HOST_BUSY,
  HOST_CHANGED_DURING_RUN,
  HOST_OUT_OF_SPACE,
  HOST_PREPARATION_FAILED,
  HOST_PREPARATION_STOPPED_NODE,
  /** kubeadm failed. If a component keeps exiting, the message shows its log. */
  KUBEADM_FAILED,
  KUBELET_SETTINGS_REJECTED,
  /** kubeadm started the kubelet, but its health endpoint did not respond. */
  KUBELET_UNHEALTHY,
  MASTER_STILL_RUNNING,
  MIRROR_POD_MISSING,
  OTHER_RESTORE_UNFINISHED,
  PEER_TRANSFER_STALLED,
  RENEWAL_VERIFICATION_FAILED,
  /** A step failed on a host, and no more specific code applies. */
  SCRIPT_FAILED,
  SECRETS_NOT_REWRITTEN,
  /** A master is still unhealthy after its old settings were restored. */
  SETTINGS_ROLLBACK_UNHEALTHY,
  SNAPSHOT_VERIFICATION_FAILED,
  STATIC_POD_OVERRIDDEN,
  TRANSFER_INCOMPLETE,
  UNKNOWN_ETCD_DATA,
  UPGRADE_ROLLED_BACK,
  UPGRADE_VERIFICATION_FAILED,
  VOLUME_STILL_MOUNTED,
  WEBHOOK_UNAVAILABLE
}
