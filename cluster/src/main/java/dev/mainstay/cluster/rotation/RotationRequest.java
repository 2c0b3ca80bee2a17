package dev.mainstay.cluster.rotation;

/**
 * What the user asks of a CA rotation.
 *
 * @param serviceAccountKey whether a new rotation also replaces the service account key
 */
public record RotationRequest(Goal goal, boolean serviceAccountKey) {
  /** Where the run ends. */
  public enum Goal {
    /** Only the new CAs are trusted. */
    FINISH,
    /** Every certificate is reissued, and both generations of CAs are trusted. */
    KEEP_OLD_CA,
    /** Only the old CAs are trusted. */
    ROLL_BACK
  }
}
