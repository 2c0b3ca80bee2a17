package dev.mainstay.controller.volumes;

/**
 * What the cluster file specifies for the agent of one node.
 *
 * @param node the name of its Node
 * @param endpoint {@code HOST:PORT} of the local proxy
 * @param everySeconds the interval between the backups of a volume; 0 without a schedule
 * @param tickSeconds how often it looks for volumes that are due
 */
public record AgentSettings(
    String node, String endpoint, long everySeconds, long tickSeconds, Retention retention) {
  /** Starts the agent, and does its steps that need secrets or the container runtime. */
  public static final String SCRIPT = "/etc/mainstay/volume-backup.sh";

  public static final String SECRETS = "/etc/mainstay/volume-backup.env";

  /** Has the value of {@link Snapshot#CLUSTER}. It is on all nodes, and in no etcd backup. */
  public static final String IDENTITY = "/etc/mainstay/backup-identity";
}
