package dev.mainstay.endpoint;

import dev.mainstay.model.Worded;

/** Whether a master accepts new connections. The constants are in order of preference. */
public enum MasterState implements Worded {
  /** Its API is alive and says that it is ready. */
  READY,
  /** Alive, and not ready: those that are connected stay, new ones go elsewhere. */
  DRAINING,
  /** It does not answer. */
  DOWN
}
