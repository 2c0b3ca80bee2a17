package dev.mainstay.cluster.observe;

import dev.mainstay.model.ErrorCode;

/** Error codes for inspecting hosts and the cluster. */
public enum ObservationError implements ErrorCode {
  ADOPTION_PENDING,
  API_HAS_STALE_DATA,
  CLOUD_CONTROLLER_MISSING,
  CLUSTER_RELEASED,
  DUPLICATE_NODE_MACHINE,
  ETCD_SPLIT_BRAIN,
  HOSTS_UNREACHABLE,
  HOST_INSPECTION_FAILED,
  LARGE_PACKETS_DROPPED,
  MACHINE_ID_CHANGED,
  NODE_UNINITIALIZED,
  POD_NETWORK_MISSING,
  PROVIDER_ID_IMMUTABLE,
  SERVICE_PROXY_MISSING
}
