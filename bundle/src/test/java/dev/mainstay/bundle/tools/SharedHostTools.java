package dev.mainstay.bundle.tools;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.mainstay.bundle.BundleCache;
import dev.mainstay.bundle.debian.DebianPackages;
import dev.mainstay.bundle.debian.DebianSource;
import dev.mainstay.model.Architecture;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The host tools, built from Debian's archive with apt once in each test run. Tests must not change
 * these files.
 *
 * <p>{@code ./check} shares them between its JVMs through the temporary directory in {@code
 * MAINSTAY_TEST_SHARED}. Without that variable, each JVM builds its own. Nothing is kept for the
 * next run, so every run tests the download.
 *
 * @param apt apt's private root, which has the indexes and packages, including Debian's keyring
 * @param shell a statically linked shell for the same architecture
 */
public record SharedHostTools(HostTools.Archive archive, Path apt, Path shell) {
  private static final String SHELL = "busybox-static";

  /** Packages without dependencies that only tests need. */
  private static final List<String> EXTRAS = List.of(SHELL, "debian-archive-keyring");

  private static final Path DIRECTORY = directory();

  /** Builds the tools, unless another test has. After a failure, the next caller starts again. */
  public static synchronized SharedHostTools of(Architecture architecture)
      throws IOException, InterruptedException {
    Path work = DIRECTORY.resolve("host-tools-" + architecture);
    Path archive = work.resolve("tools.tar.gz");
    Path description = work.resolve("description");
    try (FileChannel lock = FileChannel.open(Path.of(work + ".lock"), CREATE, WRITE)) {
      lock.lock();
      if (!Files.exists(description)) {
        BundleCache.delete(work);
        DebianSource source =
            new WithExtras(
                new DebianPackages(architecture, System.getenv()), work.resolve("shell"));
        HostTools.Archive built = HostTools.download(source, architecture, work).write(archive);
        Files.write(description, List.of(built.version(), built.origin()));
      }
    }
    List<String> lines = Files.readAllLines(description);
    return new SharedHostTools(
        new HostTools.Archive(archive, lines.get(0), lines.get(1)),
        work.resolve("apt"),
        work.resolve("shell/usr/bin/busybox"));
  }

  private static Path directory() {
    String shared = System.getenv("MAINSTAY_TEST_SHARED");
    if (shared != null) {
      return Path.of(shared);
    }
    try {
      Path own = Files.createTempDirectory("mainstay-test-");
      Runtime.getRuntime().addShutdownHook(new Thread(() -> delete(own)));
      return own;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void delete(Path directory) {
    try {
      BundleCache.delete(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Also downloads the extras, which saves an {@code apt-get update} for each, and hides them. */
  private record WithExtras(DebianSource source, Path shell) implements DebianSource {
    @Override
    public DebianPackages.Downloaded download(String suite, List<String> names, Path work)
        throws IOException, InterruptedException {
      DebianPackages.Downloaded all =
          source.download(suite, Stream.concat(names.stream(), EXTRAS.stream()).toList(), work);
      all.get(SHELL).unpack(shell, System.getenv());
      Map<String, DebianPackages.Deb> requested = new TreeMap<>(all.packages());
      EXTRAS.forEach(requested::remove);
      return new DebianPackages.Downloaded(suite, requested);
    }

    @Override
    public DebianSource withoutDependencies() {
      return new WithExtras(source.withoutDependencies(), shell);
    }
  }
}
