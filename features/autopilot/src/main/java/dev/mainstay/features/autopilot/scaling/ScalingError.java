package dev.mainstay.features.autopilot.scaling;

import dev.mainstay.model.ErrorCode;

/** Error codes that explain what scaling does, and what it does not. */
public enum ScalingError implements ErrorCode {
  SCALING_OFF,
  /** A new node would help some pods, but none is ordered. */
  SCALING_BLOCKED,
  SCALING_FAILED,
  /** Some pods wait for a new node, or no new node would help them. */
  PODS_AWAIT_NODE,
  IDLE_NODE_STAYS;

  @Override
  public boolean isRoutine() {
    return this == PODS_AWAIT_NODE || this == IDLE_NODE_STAYS;
  }
}
