package dev.mainstay.controller.volumes.copy;

import java.nio.file.Path;
import java.util.Optional;

/** The percentages of a disk's space and inodes that local copies must leave free. */
public record Reserve(int space, int inodes) {
  /** For the volumes in {@code parent}, on the node whose root directory is {@code root}. */
  public static Reserve of(Path root, Path parent) {
    String[] deleted = parent.resolve(".deleted").toFile().list();
    if (deleted != null && deleted.length > 0) {
      // Below these, the node gives up the directories of deleted claims: see is_short.
      return new Reserve(
          isOnSameDisk(parent, root.resolve("var/lib/kubelet")) ? 18 : usual(root, parent), 10);
    }
    return new Reserve(usual(root, parent), 5);
  }

  /** The kubelet's default thresholds for imagefs and nodefs. A separate disk gets the latter. */
  private static int usual(Path root, Path parent) {
    return isOnSameDisk(parent, root.resolve("var/lib/containerd")) ? 15 : 10;
  }

  private static boolean isOnSameDisk(Path one, Path other) {
    return device(one).equals(device(other));
  }

  private static Optional<Long> device(Path directory) {
    return Stat.of(directory.resolve(".")).map(Stat::device);
  }
}
