package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;

/**
 * The first release, built from this repository's history. Every later version must work with the
 * clusters that it created.
 */
final class FirstRelease {
  /** The flannel image in its bundles. */
  static final String FLANNEL_IMAGE = "ghcr.io/flannel-io/flannel:v0.28.4";

  /** The only patch release of 1.36 that it can install. */
  static final String KUBERNETES = "1.36.3";

  private static final String COMMIT = "b0fa952";
  private static final Path CACHE =
      Path.of(System.getProperty("user.home"), ".cache", "mainstay", "releases");
  private static final Path CHECKOUT = CACHE.resolve(COMMIT);

  /** Available after {@link #build}. */
  static final Program PROGRAM =
      new Program(Map.of(), command -> List.of(CHECKOUT.resolve("mainstay").toString()));

  private FirstRelease() {}

  /**
   * Builds it and its bundle, once per machine. Call this before starting hosts, which would slow
   * the build down.
   */
  static void build() {
    if (!Files.isDirectory(CHECKOUT)
        && Program.local("git", "rev-parse", "--is-shallow-repository").strip().equals("true")) {
      Program.local("git", "fetch", "--quiet", "--unshallow");
    }
    if (!Files.isDirectory(CHECKOUT)) {
      try {
        Files.createDirectories(CACHE);
        Path part = Files.createTempDirectory(CACHE, COMMIT);
        Program.local(
            "bash",
            "-c",
            "set -o pipefail; git -C .. archive \"$1\" | tar -x -C \"$2\"",
            "mainstay",
            COMMIT,
            part.toString());
        Files.move(part, CHECKOUT, StandardCopyOption.ATOMIC_MOVE);
      } catch (IOException broken) {
        throw new UncheckedIOException(broken);
      }
    }
    System.out.println("e2e: building the first release and its bundle, unless they are cached");
    Program.Result bundle = PROGRAM.run("bundle", "build");
    assertThat(bundle.exit()).as(bundle.toString()).isZero();
  }
}
