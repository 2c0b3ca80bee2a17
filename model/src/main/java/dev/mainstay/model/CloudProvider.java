package dev.mainstay.model;

/** Whether a cloud controller manager initializes the nodes. */
public enum CloudProvider {
  NONE,
  EXTERNAL
}
