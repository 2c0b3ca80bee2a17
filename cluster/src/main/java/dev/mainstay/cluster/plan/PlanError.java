package dev.mainstay.cluster.plan;

import dev.mainstay.model.ErrorCode;

/** Error codes for draining nodes and waiting for the cluster. */
public enum PlanError implements ErrorCode {
  BUNDLE_IMAGE_ABSENT,
  CLUSTER_VERIFICATION_FAILED,
  DRAIN_BLOCKED_BY_BUDGET,
  /**
   * If the message names a finalizer, repair its controller, or remove the finalizer with the
   * printed command. Otherwise, make room for the pods on other nodes, add replicas, or relax their
   * PodDisruptionBudget. Then run the same command again.
   */
  DRAIN_INCOMPLETE,
  EVICTED_PODS_NOT_READY,
  JOIN_BLOCKED_BY_ETCD,
  NO_API_SERVER_READY,
  PODS_WITHOUT_CONTROLLER
}
