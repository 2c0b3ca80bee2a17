package dev.mainstay.cluster.plan;

/** When autopilot may run a step without a person. */
public enum Autonomy {
  NEVER,
  ALWAYS,
  /** If the cluster file enables automatic renewal. */
  WITH_AUTOMATIC_RENEWAL,
  /** If it restarts nothing outside an upgrade, and writes no file that comes from the user. */
  IF_HARMLESS_TO_HOST,
  /** If it only stores what a new network or an upgrade implies. */
  IF_IMPLIED,
  /** While it follows new addresses. */
  FOR_MOVE,
  /** The same, if the step writes no file. */
  FOR_MOVE_WITHOUT_FILES,
  /** If it removes the etcd member of the node that is replaced. */
  FOR_REPLACED_MEMBER,
  FOR_UPGRADE,
  /** In an upgrade, or if the step disrupts nothing. */
  FOR_UPGRADE_OR_IF_HARMLESS,
  /** On the spare that it prepares. */
  FOR_SPARE,
  /** On the node whose operating system it updates. */
  FOR_OS_UPDATE,
  /** In an upgrade, or on the node whose operating system it updates. */
  FOR_MAINTENANCE
}
