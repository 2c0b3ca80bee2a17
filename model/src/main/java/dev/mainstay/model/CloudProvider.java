package dev.mainstay.model;

import java.util.Locale;

/** Whether a cloud controller manager initializes the nodes. */
public enum CloudProvider {
  NONE,
  EXTERNAL;

  /** As the cluster file spells it. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
