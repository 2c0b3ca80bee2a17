package dev.mainstay.cluster.network.policies;

import dev.mainstay.model.ErrorCode;

/** Error codes for the enforcement of NetworkPolicies. */
public enum PolicyError implements ErrorCode {
  POLICIES_NOT_ENFORCED,
  POLICY_CONTROLLER_CONFLICT,
  POLICY_CONTROLLER_NOT_READY,
  POLICY_RULES_LEFT;

  /** A decision about policies must not hold up security updates. */
  @Override
  public boolean concernsOnlyWorkloads() {
    return this == POLICIES_NOT_ENFORCED;
  }
}
