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

  private FirstRelease() {}

  /**
   * Builds it and its bundle, once per machine. Call this before starting hosts, which would slow
   * the build down.
   */
  static Program program() {
    Path cache = Path.of(System.getProperty("user.home"), ".cache", "mainstay", "releases");
    Path checkout = cache.resolve(COMMIT);
    if (!Files.isDirectory(checkout)
        && Program.local("git", "rev-parse", "--is-shallow-repository").strip().equals("true")) {
      Program.local("git", "fetch", "--quiet", "--unshallow");
    }
    if (!Files.isDirectory(checkout)) {
      try {
        Files.createDirectories(cache);
        Path part = Files.createTempDirectory(cache, COMMIT);
        Program.local(
            "bash",
            "-c",
            "set -o pipefail; git -C .. archive \"$1\" | tar -x -C \"$2\"",
            "mainstay",
            COMMIT,
            part.toString());
        Files.move(part, checkout, StandardCopyOption.ATOMIC_MOVE);
      } catch (IOException broken) {
        throw new UncheckedIOException(broken);
      }
    }
    Program first =
        new Program(Map.of(), command -> List.of(checkout.resolve("mainstay").toString()));
    System.out.println("e2e: building the first release and its bundle, unless they are cached");
    Program.Result bundle = first.run("bundle", "build");
    assertThat(bundle.exit()).as(bundle.toString()).isZero();
    return first;
  }
}
