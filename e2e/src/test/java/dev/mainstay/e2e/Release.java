package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;

/** An earlier release, built from this repository's history. */
record Release(String commit) {
  private static final Path CACHE =
      Path.of(System.getProperty("user.home"), ".cache", "mainstay", "releases");

  /** Available after {@link #build}. */
  Program program() {
    return new Program(
        Map.of(), _ -> List.of(CACHE.resolve(commit).resolve("mainstay").toString()));
  }

  /**
   * Builds it and its bundle, once per machine. Call this before starting hosts, which would slow
   * the build down.
   */
  void build() {
    Path checkout = CACHE.resolve(commit);
    if (!Files.isDirectory(checkout)
        && Program.local("git", "rev-parse", "--is-shallow-repository").strip().equals("true")) {
      Program.local("git", "fetch", "--quiet", "--unshallow");
    }
    if (!Files.isDirectory(checkout)) {
      try {
        Files.createDirectories(CACHE);
        Path part = Files.createTempDirectory(CACHE, commit);
        Program.local(
            "bash",
            "-c",
            "set -o pipefail; git -C .. archive \"$1\" | tar -x -C \"$2\"",
            "mainstay",
            commit,
            part.toString());
        Files.move(part, checkout, StandardCopyOption.ATOMIC_MOVE);
      } catch (IOException broken) {
        throw new UncheckedIOException(broken);
      }
    }
    System.out.println(
        "e2e: building the release " + commit + " and its bundle, unless they are cached");
    Program.Result bundle = program().run("bundle", "build");
    assertThat(bundle.exit()).as(bundle.toString()).isZero();
  }
}
