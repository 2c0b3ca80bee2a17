package dev.mainstay.endpoint;

/** Whether a master accepts new connections. The constants are in order of preference. */
public enum MasterState {
  /** Its API is alive and says that it is ready. */
  READY,
  /** Alive, and not ready: those that are connected stay, new ones go elsewhere. */
  DRAINING,
  /** It does not answer. */
  DOWN;

  /** {@code ready}, {@code draining}, {@code down}. */
  public String word() {
    return name().toLowerCase(java.util.Locale.ROOT);
  }
}
