package dev.mainstay.cluster.volumes;

/** What an apply does with the volumes of the nodes that it removes. */
public enum VolumeHandling {
  /** They move if the server is deleted. Those of a dead node follow their annotation. */
  DEFAULT,
  /** They also move from listed nodes. */
  MOVE,
  /** They stay on the machine, or are deleted with it. */
  ABANDON
}
