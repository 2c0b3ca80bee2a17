package dev.mainstay.model;

/** A file or directory of a master that is mounted in its API server. Both paths are absolute. */
public record HostVolume(String hostPath, String mountPath, boolean readOnly) {
  /** Whether {@code path} in the container is part of this volume. */
  public boolean contains(String path) {
    return path.equals(mountPath) || path.startsWith(mountPath + "/");
  }
}
