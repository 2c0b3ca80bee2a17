package dev.mainstay.bundle;

import dev.mainstay.model.Worded;

/** How a bundle was created. Both sources produce the same artifacts in the same layout. */
public enum Source implements Worded {
  /** Compiled from pinned Go modules. */
  BUILD,
  /** Downloaded from upstream's official release locations. */
  FETCH
}
