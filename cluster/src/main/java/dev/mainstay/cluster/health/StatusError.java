package dev.mainstay.cluster.health;

import dev.mainstay.cluster.observe.ObservationError;
import dev.mainstay.model.ErrorCode;
import dev.mainstay.ssh.SshError;

/** Error codes for the health report. */
public enum StatusError implements ErrorCode {
  ALL_MASTERS_UNREACHABLE,
  API_ADDRESS_UNREACHABLE,
  API_UNAVAILABLE,
  /** The last upload failed, or the newest backup in the bucket is too old. */
  BACKUP_UPLOAD_FAILING,
  CLUSTER_NOT_CREATED,
  CLUSTER_STATE_UNKNOWN,
  /**
   * A component has exited or does not work. The status adds since when, why, and a line of its
   * log.
   */
  COMPONENT_DOWN,
  /** A node, an etcd member, CoreDNS, kube-proxy or the pod network is unhealthy. */
  COMPONENT_UNHEALTHY,
  /** A file that Mainstay manages is missing, outdated or modified. */
  CONFIGURATION_DRIFT,
  /** CoreDNS keeps exiting. The message ends with its last log line. */
  COREDNS_CRASHING,
  DNS_ON_ONE_NODE,
  ETCD_CORRUPTION_ALARM,
  HOSTS_BLOCK_OUTDATED,
  HOST_RESPONSE_TIMEOUT,
  KERNEL_PARAMETER_CHANGED,
  KUBELET_UNREACHABLE,
  KUBERNETES_END_OF_LIFE,
  NODE_MISSING_FROM_FILE,
  NODE_UNDER_PRESSURE,
  /** A node runs another version than the cluster file specifies, or is partly upgraded. */
  NODE_VERSION_DIFFERS,
  POD_OUTSIDE_NETWORK,
  PROXY_HEALTH_CHECK_BLOCKED,
  REBUILD_NOT_PREPARED,
  /** A master's last backup failed, is overdue or is dated in the future. */
  SCHEDULED_BACKUP_FAILING,
  SERVICES_UNREACHABLE,
  /** A component runs with another image or other flags than its manifest specifies. */
  STATIC_POD_OUTDATED,
  TOO_FEW_MASTERS_REACHABLE,
  UNIT_NOT_RUNNING;

  /** Whether a host whose inspection failed with {@code code} may only be slow or busy. */
  public static boolean isInconclusive(ErrorCode code) {
    return code == HOST_RESPONSE_TIMEOUT
        || code == SshError.REMOTE_COMMAND_TIMEOUT
        || code == SshError.SSH_SESSION_LIMIT
        || code == ObservationError.HOST_INSPECTION_FAILED;
  }
}
