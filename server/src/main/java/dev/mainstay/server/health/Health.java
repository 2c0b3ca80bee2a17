package dev.mainstay.server.health;

/** The overall state of a cluster, worst first. */
public enum Health {
  DOWN,
  /** The server could not log in to any host. */
  UNREACHABLE,
  DEGRADED,
  /** The cluster has not been checked yet. */
  UNKNOWN,
  HEALTHY
}
