package dev.mainstay.cluster.checks.pods;

import dev.mainstay.model.ErrorCode;

/** Error codes for a cluster whose components run, but which does not do its job. */
public enum OutcomeError implements ErrorCode {
  API_SERVICE_UNAVAILABLE,
  DNS_FAILING,
  DNS_NAMESERVER_OUTDATED,
  FILE_SYSTEM_READ_ONLY,
  NO_LEADER,
  POD_ADDRESSES_EXHAUSTED,
  POD_ADDRESSES_LEAKED,
  POD_NETWORK_DAMAGED,
  PODS_NOT_SCHEDULED,
  PODS_NOT_STARTING,
  PODS_REJECTED,
  PODS_UNREACHABLE,
  PODS_UNSCHEDULABLE,
  SERVICE_RULES_OUTDATED,
  SYSTEM_POD_FAILING
}
