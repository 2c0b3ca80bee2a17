package dev.mainstay.model;

import java.util.Locale;

/** Whether a cloud controller manager initializes the nodes. */
public enum CloudProvider {
  NONE,
  EXTERNAL;

  /** Its key in the cluster file. */
  public static final String KEY = "cloudProvider";

  /** As the cluster file spells it. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
