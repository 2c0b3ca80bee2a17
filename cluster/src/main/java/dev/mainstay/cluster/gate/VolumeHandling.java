package dev.mainstay.cluster.gate;

/** What an apply does with the volumes of the nodes that it removes. */
public enum VolumeHandling {
  /** They move to other nodes. Those of a dead node follow their annotation. */
  DEFAULT,
  /** The same, requested with {@code --move-volumes}. */
  MOVE,
  /** They stay on the machine, or are deleted with it. */
  ABANDON;

  /** The option of {@code apply} that selects this, after a space; empty for the default. */
  public String option() {
    return switch (this) {
      case DEFAULT -> "";
      case MOVE -> " --move-volumes";
      case ABANDON -> " --abandon-volumes";
    };
  }
}
