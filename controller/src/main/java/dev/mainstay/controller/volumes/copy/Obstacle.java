package dev.mainstay.controller.volumes.copy;

/** What has prevented a consistent backup. It is a stored format. */
public enum Obstacle {
  /** The pause was too short, or did not stop all writers. */
  PAUSE,
  /** The disk has no room for a local copy. */
  SPACE
}
