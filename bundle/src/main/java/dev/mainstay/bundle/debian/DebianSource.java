package dev.mainstay.bundle.debian;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Downloads verified packages from Debian's archive. */
public interface DebianSource {
  /**
   * Downloads {@code names} with the libraries that they need.
   *
   * @param work an empty directory, which must exist for as long as the packages are used
   */
  DebianPackages.Downloaded download(String suite, List<String> names, Path work)
      throws IOException, InterruptedException;

  /** The same source, which downloads only the packages that are named. */
  DebianSource withoutDependencies();
}
