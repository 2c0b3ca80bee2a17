package dev.mainstay.controller.volumes.copy;

import dev.mainstay.controller.linux.Programs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Mutable and thread-safe: the room for local copies on the disks of this node. Each copy is in
 * {@code .backup} beside its volume, and exists only during its backup.
 */
public final class CopySpace {
  private static final Duration TIMEOUT = Duration.ofHours(1);

  private final Path links;
  private final Function<Path, Integer> reserve;
  private final Map<LocalCopies, Long> promised = new HashMap<>();

  /**
   * {@code links} gets a link to each copy, so that none is forgotten after a crash. {@code
   * reserve} is the percentage that must stay free on the disk of a directory.
   */
  public CopySpace(Path links, Function<Path, Integer> reserve) {
    this.links = links;
    this.reserve = reserve;
  }

  /**
   * A copy must not make the kubelet evict pods, which it does below 15%, or make the node give up
   * the directories of deleted claims, which it does below 18% and 10%.
   */
  public static int reserveOfNode(Path directory) {
    Optional<Long> device = Stat.of(directory).map(Stat::device);
    return Stream.of("/var/lib/kubelet/.", "/var/lib/containerd/.")
            .anyMatch(system -> Stat.of(Path.of(system)).map(Stat::device).equals(device))
        ? 20
        : 12;
  }

  /** The names of the copies that exist, including those that a killed agent has left. */
  public List<String> names() {
    String[] names = links.toFile().list();
    return names == null ? List.of() : List.of(names);
  }

  /** Deletes the copy {@code name}, if it exists. The caller must hold the lock of its claim. */
  public void delete(String name) {
    Path link = links.resolve(name);
    try {
      if (Files.isSymbolicLink(link)) {
        Programs.output(
            TIMEOUT, "", "rm", "-rf", "--one-file-system", Files.readSymbolicLink(link).toString());
        Files.deleteIfExists(link);
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  LocalCopy create(String name, Path source) {
    delete(name);
    Path work = source.resolveSibling(".backup").resolve(source.getFileName());
    try {
      Files.createSymbolicLink(Files.createDirectories(links).resolve(name), work);
      Programs.output(TIMEOUT, "", "rm", "-rf", "--one-file-system", work.toString());
      Files.createDirectories(
          work, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    } catch (IOException failed) {
      throw new CopyFailure(Obstacle.SPACE, "cannot create a local copy: " + failed.getMessage());
    }
    return new LocalCopy(source, work);
  }

  /** Returns when {@code copies} fit. It waits for other copies to go only if that can help. */
  void admit(LocalCopies owner, List<LocalCopy> copies) {
    long bytes =
        copies.stream()
            .filter(copy -> !copy.clones())
            .mapToLong(copy -> usage(copy.source(), "-B1"))
            .sum();
    long inodes = copies.stream().mapToLong(copy -> usage(copy.source(), "--inodes")).sum();
    synchronized (this) {
      while (true) {
        long others = promised.values().stream().mapToLong(one -> one).sum();
        Optional<String> shortage =
            copies.stream()
                .flatMap(copy ->
                    shortage(copy.source().resolveSibling("."), bytes + others, inodes).stream())
                .findFirst();
        if (shortage.isEmpty()) {
          promised.put(owner, bytes);
          return;
        }
        if (promised.isEmpty()
            || copies.stream()
                .anyMatch(copy -> bytes > copy.source().toFile().getTotalSpace() / 2)) {
          throw new CopyFailure(
              Obstacle.SPACE,
              "a local copy needs " + (bytes >> 20) + " MiB, and " + shortage.get());
        }
        try {
          wait();
        } catch (InterruptedException interrupted) {
          Thread.currentThread().interrupt();
          throw new CopyFailure(Obstacle.SPACE, shortage.get());
        }
      }
    }
  }

  /** The copies of {@code owner} have taken their space. */
  synchronized void fulfill(LocalCopies owner) {
    promised.put(owner, 0L);
    notifyAll();
  }

  synchronized void release(LocalCopies owner) {
    promised.remove(owner);
    notifyAll();
  }

  /** Whether the disk of {@code source} has become too full to keep a copy. */
  boolean isExhausted(Path source) {
    Path parent = source.resolveSibling(".");
    return parent.toFile().getUsableSpace() * 100
        < parent.toFile().getTotalSpace() * (reserve.apply(parent) - 1);
  }

  private Optional<String> shortage(Path parent, long bytes, long inodes) {
    long[] disk =
        Stream.of(
                Programs.output(
                        TIMEOUT, "", "stat", "-f", "-c", "%a %b %S %d %c", parent.toString())
                    .strip()
                    .split(" ", -1))
            .mapToLong(Long::parseLong)
            .toArray();
    int percent = reserve.apply(parent);
    long room = (disk[0] - disk[1] * percent / 100) * disk[2];
    if (room < bytes) {
      return Optional.of(
          "the disk has %d MiB beyond the %d%% that must stay free"
              .formatted(Math.max(0, room) >> 20, percent));
    }
    // Some file systems have no limit, and report 0.
    return Optional.of("the disk has too few free inodes")
        .filter(_ -> disk[4] > 0 && disk[3] - inodes < disk[4] * 12 / 100);
  }

  /** du also fails if a file vanishes, but then it still prints the sum. */
  private static long usage(Path directory, String unit) {
    return Long.parseLong(
        "0"
            + Programs.run(TIMEOUT, "", "du", "-s", unit, directory.toString())
                .output()
                .replaceFirst("(?s)\\D.*", ""));
  }
}
