package dev.mainstay.playground;

import dev.mainstay.model.NodeName;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * A cache of the binaries and images of a bundle, as they are installed on a host. New hosts share
 * these files.
 */
public record PreparedDisks(PlaygroundHome home) {
  private static final NodeName HOST = new NodeName("m1");
  private static final String PLAYGROUND = "mainstay-prepare";

  /**
   * Installs the artifacts on the only host of a cluster file, and returns whether that succeeded.
   */
  public interface Installer {
    boolean install(Path clusterFile) throws InterruptedException;
  }

  /**
   * The directory for the bundle with {@code digest}. If it is missing, a temporary host fills it,
   * and it replaces that of any other bundle. Empty if the installation fails: the real one then
   * reports why.
   */
  public Optional<Path> provide(
      PlaygroundSpec spec, String digest, Installer installer, PlaygroundProgress progress)
      throws InterruptedException {
    Path cache = home.rootFileSystems().resolveSibling("prepared");
    Path directory = cache.resolve(digest);
    try (PlaygroundLock _ =
        PlaygroundLock.take(PLAYGROUND + ".cache", "the prepared disk", Duration.ofMinutes(10))) {
      if (!isIntact(directory)) {
        long start = System.nanoTime();
        progress.note("preparing a disk with the binaries and images (once for each bundle)");
        // An interrupted deletion must not leave a disk that looks complete.
        Command.run("find", cache.toString(), "-maxdepth", "2", "-name", "ready", "-delete");
        Mounts.deleteTree(cache);
        if (!fill(directory, spec, installer)) {
          return Optional.empty();
        }
        progress.done("the disk is prepared", Duration.ofNanos(System.nanoTime() - start));
      }
    }
    return Optional.of(directory);
  }

  /**
   * Runs {@code copy}, and returns whether it has read one complete disk. Another process may
   * replace the cache meanwhile. It deletes the marker first and writes it last, so copies need no
   * lock and can run in parallel.
   */
  static boolean copyIfComplete(Path directory, Runnable copy) {
    File marker = directory.resolve("ready").toFile();
    long written = marker.lastModified();
    if (written == 0) {
      return false;
    }
    try {
      copy.run();
    } catch (PlaygroundException failure) {
      if (marker.lastModified() == written) {
        throw failure;
      }
    }
    return marker.lastModified() == written;
  }

  /** Hosts have hard links to the images, so damage on a host reaches the cache. */
  private static boolean isIntact(Path directory) {
    Captured changed =
        Command.run(
            "find",
            directory.toString(),
            "-type",
            "f",
            "-newer",
            directory.resolve("ready").toString(),
            "-print",
            "-quit");
    return changed.exit() == 0 && changed.stdout().isEmpty();
  }

  private boolean fill(Path directory, PlaygroundSpec spec, Installer installer)
      throws InterruptedException {
    PlaygroundState state = new PlaygroundState(home, PLAYGROUND);
    Playground temporary = Playground.of(home, state.name());
    temporary.down(PlaygroundProgress.SILENT);
    try {
      temporary.up(spec.withMasters(1).withWorkers(0), PlaygroundProgress.SILENT);
      if (!installer.install(temporary.clusterFile())) {
        return false;
      }
      temporary.stop(HOST);
      Command.must(
          Resources.script(
              "keep-artifacts", state.disk(HOST).disk().toString(), directory.toString()));
      return true;
    } finally {
      temporary.down(PlaygroundProgress.SILENT);
    }
  }
}
