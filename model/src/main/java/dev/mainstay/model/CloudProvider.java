package dev.mainstay.model;

/** Whether a cloud controller manager initializes the nodes. */
public enum CloudProvider implements Worded {
  NONE,
  EXTERNAL;

  /** Its key in the cluster file. */
  public static final String KEY = "cloudProvider";
}
