package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.bundle.BundleCache;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * An image that a script builds into the user's cache.
 *
 * @param script receives the image's name and the archive to write
 */
record CachedImage(String name, Path script) {
  /** Builds the image, unless the same script has already built it. */
  Path archive() {
    String digest = Program.local("sha256sum", script.toString()).substring(0, 12);
    String file = name.substring(name.lastIndexOf('/') + 1).replace(':', '-');
    Path archive =
        BundleCache.ofUser(System.getenv())
            .directory()
            .resolveSibling(file + "-" + digest + ".tar");
    if (!Files.exists(archive)) {
      Program.Result built =
          new Program(Map.of(), _ -> List.of("bash", script.toString()))
              .start(name, archive.toString())
              .await(Duration.ofMinutes(30));
      assertThat(built.exit()).as(built.toString()).isZero();
    }
    return archive;
  }
}
