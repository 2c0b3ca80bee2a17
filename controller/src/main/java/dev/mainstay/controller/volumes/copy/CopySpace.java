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

  /** The share of a disk that a new copy leaves free in addition to the reserve. */
  private static final double MARGIN = 0.005;

  /** With less than this share, a copy is deleted. */
  private static final double LAST_MARGIN = 0.002;

  private final Path links;
  private final Function<Path, Reserve> reserve;
  private final Map<LocalCopies, Usage> promised = new HashMap<>();

  private record Usage(long bytes, long inodes) {
    static final Usage NONE = new Usage(0, 0);

    Usage plus(Usage other) {
      return new Usage(bytes + other.bytes, inodes + other.inodes);
    }
  }

  /**
   * {@code links} gets a link to each copy, so that none is forgotten after a crash. {@code
   * reserve} gets the directory that contains a volume.
   */
  public CopySpace(Path links, Function<Path, Reserve> reserve) {
    this.links = links;
    this.reserve = reserve;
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
    Usage own =
        copies.stream()
            .map(copy ->
                new Usage(
                    copy.clones() ? 0 : usage(copy.source(), "-B1"),
                    usage(copy.source(), "--inodes")))
            .reduce(Usage.NONE, Usage::plus);
    synchronized (this) {
      while (true) {
        Usage all = promised.values().stream().reduce(own, Usage::plus);
        Optional<String> shortage =
            copies.stream()
                .flatMap(copy -> shortage(copy.source(), all, MARGIN).stream())
                .findFirst();
        if (shortage.isEmpty()) {
          promised.put(owner, own);
          return;
        }
        if (promised.isEmpty()
            || copies.stream()
                .anyMatch(copy -> own.bytes() > copy.source().toFile().getTotalSpace() / 2)) {
          throw new CopyFailure(
              Obstacle.SPACE,
              "a local copy needs %d MiB and %d inodes, and %s"
                  .formatted(own.bytes() >> 20, own.inodes(), shortage.get()));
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
    promised.put(owner, Usage.NONE);
    notifyAll();
  }

  synchronized void release(LocalCopies owner) {
    promised.remove(owner);
    notifyAll();
  }

  /** Whether the disk of {@code source} has become too full to keep a copy. */
  boolean isExhausted(Path source) {
    return shortage(source, Usage.NONE, LAST_MARGIN).isPresent();
  }

  private Optional<String> shortage(Path source, Usage needed, double margin) {
    Path parent = source.resolveSibling(".");
    long[] disk =
        Stream.of(
                Programs.output(
                        TIMEOUT, "", "stat", "-f", "-c", "%a %b %S %d %c", parent.toString())
                    .strip()
                    .split(" ", -1))
            .mapToLong(Long::parseLong)
            .toArray();
    Reserve percent = reserve.apply(parent);
    long bytes = (long) ((disk[0] - disk[1] * (percent.space() / 100.0 + margin)) * disk[2]);
    if (bytes < needed.bytes()) {
      return Optional.of(
          "the disk has %d MiB beyond the %d%% that must stay free"
              .formatted(Math.max(0, bytes) >> 20, percent.space()));
    }
    long inodes = (long) (disk[3] - disk[4] * (percent.inodes() / 100.0 + margin));
    // Some file systems have no limit, and report 0.
    return Optional.of(
            "the disk has %d inodes beyond the %d%% that must stay free"
                .formatted(Math.max(0, inodes), percent.inodes()))
        .filter(_ -> disk[4] > 0 && inodes < needed.inodes());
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
