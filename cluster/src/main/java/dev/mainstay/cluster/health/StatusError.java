package dev.mainstay.cluster.health;

import dev.mainstay.cluster.observe.ObservationError;
import dev.mainstay.model.ErrorCode;
import dev.mainstay.ssh.SshError;

/** Error codes for the health report. */
public enum StatusError implements ErrorCode {
  ALL_MASTERS_UNREACHABLE,
  API_ADDRESS_UNREACHABLE,
  API_UNAVAILABLE,
  BACKUP_UPLOAD_FAILING,
  CLUSTER_NOT_CREATED,
  CLUSTER_STATE_UNKNOWN,
  COMPONENT_UNHEALTHY,
  CONFIGURATION_DRIFT,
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
  NODE_VERSION_DIFFERS,
  POD_OUTSIDE_NETWORK,
  PROXY_HEALTH_CHECK_BLOCKED,
  SCHEDULED_BACKUP_FAILING,
  SERVICES_UNREACHABLE,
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
