package dev.mainstay.cluster.observe;

import dev.mainstay.model.ErrorCode;

/** Error codes for inspecting hosts and the cluster. */
public enum ObservationError implements ErrorCode {
  ADOPTION_PENDING,
  API_HAS_STALE_DATA,
  CLUSTER_RELEASED,
  /** Two machines are running as the same node. */
  DUPLICATE_NODE_MACHINE,
  ETCD_SPLIT_BRAIN,
  /** The command needs hosts that it cannot log in to. The message lists their errors. */
  HOSTS_UNREACHABLE,
  HOST_INSPECTION_FAILED,
  LARGE_PACKETS_DROPPED,
  MACHINE_ID_CHANGED,
  POD_NETWORK_MISSING,
  SERVICE_PROXY_MISSING
}
