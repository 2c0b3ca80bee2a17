package dev.mainstay.cluster.facts;

import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The free space of the file system that holds a directory of a node.
 *
 * @param fileSystem identifies the file system on its host
 * @param inodes zero on file systems that allocate inodes dynamically, such as btrfs
 */
public record DiskUsage(
    String directory, String fileSystem, long bytes, long freeBytes, long inodes, long freeInodes) {
  private static final long MIB = 1 << 20;

  /** etcd preallocates its next write-ahead log file, which has 64 MB. */
  private static final long FULL_BYTES = 64 * MIB;

  private static final long FULL_INODES = 16;

  /** A large disk with this much free space needs no warning until it is below 5 %. */
  private static final long PLENTY_BYTES = 10_240 * MIB;

  private static final String ETCD = "/var/lib/etcd";

  /** Reads the value of a {@code disk} line of {@code disk_usage}; empty if it is malformed. */
  public static Optional<DiskUsage> parse(String line) {
    if (!line.matches("\\S+ \\S+( [0-9]{1,18}){5}")) {
      return Optional.empty();
    }
    String[] words = line.split(" ", -1);
    long block = Long.parseLong(words[2]);
    return Optional.of(
        new DiskUsage(
            words[0],
            words[1] + "/" + words[3],
            block * Long.parseLong(words[3]),
            block * Long.parseLong(words[4]),
            Long.parseLong(words[5]),
            Long.parseLong(words[6])));
  }

  /**
   * At most one problem for each file system of {@code node}: an error if it is full, by bytes or
   * by inodes, and a warning if it is nearly full.
   */
  public static List<Problem> problems(NodeSpec node, List<DiskUsage> disks) {
    Set<String> seen = new HashSet<>();
    return disks.stream()
        .filter(disk -> node.isMaster() || !disk.directory().equals(ETCD))
        .filter(disk -> seen.add(disk.fileSystem()))
        .flatMap(disk -> disk.problem(node.name().value()).stream())
        .toList();
  }

  /** Whether {@code problem} is a warning about a disk that is not full yet. */
  public static boolean isEarlyWarning(Problem problem) {
    return problem.code() == HostError.DISK_NEARLY_FULL;
  }

  private Optional<Problem> problem(String where) {
    String subject = "the file system of " + directory;
    String consequence =
        directory.equals(ETCD)
            ? "etcd exits when the disk is full."
            : "Pods fail or are evicted when the disk is full.";
    String space = "%d of %d MiB are free".formatted(freeBytes / MIB, bytes / MIB);
    String freeSpace =
        "Free disk space on the host (see `df -h %s`). %s".formatted(directory, consequence);
    String files = "%d of %d inodes are free".formatted(freeInodes, inodes);
    String deleteFiles =
        "Delete files on the host (see `df -i %s`). %s".formatted(directory, consequence);
    if (freeBytes < FULL_BYTES && freeBytes < bytes / 50) {
      return Optional.of(
          Problem.error(HostError.DISK_FULL, where, subject + " is full: " + space, freeSpace));
    }
    if (inodes > 0 && freeInodes < FULL_INODES) {
      return Optional.of(
          Problem.error(HostError.DISK_FULL, where, subject + " is full: " + files, deleteFiles));
    }
    if (freeBytes < bytes / 20 || (freeBytes < bytes / 5 && freeBytes < PLENTY_BYTES)) {
      return Optional.of(
          Problem.warning(
              HostError.DISK_NEARLY_FULL, where, subject + " is nearly full: " + space, freeSpace));
    }
    return freeInodes < inodes / 10
        ? Optional.of(
            Problem.warning(
                HostError.DISK_NEARLY_FULL,
                where,
                subject + " is nearly full: " + files,
                deleteFiles))
        : Optional.empty();
  }
}
