package dev.mainstay.controller.volumes;

/**
 * What the cluster file specifies for the agent of one node.
 *
 * @param node the name of its Node
 * @param endpoint {@code HOST:PORT} of the local proxy
 * @param dueSeconds the age from which a backup is repeated
 */
public record AgentSettings(String node, String endpoint, long dueSeconds, int keep) {
  /** Starts the agent, and does its steps that need secrets or the container runtime. */
  public static final String SCRIPT = "/etc/mainstay/volume-backup.sh";
}
