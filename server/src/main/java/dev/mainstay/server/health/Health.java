package dev.mainstay.server.health;

import dev.mainstay.model.Failure;
import dev.mainstay.server.storage.Words;

/** The overall state of a cluster, worst first. */
public enum Health {
  DOWN,
  /** The server could not log in to any host. */
  UNREACHABLE,
  DEGRADED,
  /** The cluster has not been checked yet, or its hosts were too slow to tell. */
  UNKNOWN,
  /** The cluster file describes a kubeadm cluster that has not been adopted yet. */
  ADOPTION_PENDING,
  RELEASED,
  HEALTHY;

  /** The state of a cluster whose status check ended with {@code failure}. */
  static Health of(Failure failure) {
    return switch (failure.code().id()) {
      case "adoption-pending" ->
          failure.getCause() instanceof Failure cause ? of(cause) : ADOPTION_PENDING;
      case "cluster-released" -> RELEASED;
      default -> UNREACHABLE;
    };
  }

  /** Whether a check with this result calls for an alert. */
  boolean isProblem() {
    return compareTo(UNKNOWN) <= 0;
  }

  /** A run restarts nodes one at a time and slows hosts down, but does not explain an outage. */
  boolean isExpectedDuringRun() {
    return this == DEGRADED || this == UNKNOWN;
  }

  String sentence() {
    return switch (this) {
      case UNKNOWN -> "The health of the cluster is unknown.";
      case ADOPTION_PENDING -> "The cluster has not been adopted yet.";
      case DOWN, UNREACHABLE, DEGRADED, RELEASED, HEALTHY ->
          "The cluster is " + Words.of(this) + ".";
    };
  }
}
