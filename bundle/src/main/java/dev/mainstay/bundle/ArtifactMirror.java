package dev.mainstay.bundle;

import dev.mainstay.model.Problem;
import dev.mainstay.model.storage.FileErrors;
import dev.mainstay.model.storage.FileModes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A directory from which a web server serves artifacts to hosts. Files are named by digest, so one
 * directory can hold any number of versions and architectures.
 */
public final class ArtifactMirror {
  private ArtifactMirror() {}

  /** The name of {@code artifact} there; the digest is that of the unpacked file. */
  public static String fileName(Artifact artifact) {
    return artifact.sha256() + ".gz";
  }

  /**
   * Writes all artifacts of {@code bundle} into {@code folder}, each whole or not at all. Other
   * files there stay.
   *
   * @return the bytes that were written
   * @throws BundleException if the bundle is damaged or the folder cannot be written
   */
  public static long export(Bundle bundle, Path folder) {
    if (Files.isRegularFile(folder)) {
      throw new BundleException(
          BundleError.BUNDLE_EXPORT_FAILED,
          folder.toString(),
          "this path is a file, not a directory",
          "Specify a directory.");
    }
    List<Problem> problems = bundle.verify();
    if (!problems.isEmpty()) {
      Problem first = problems.getFirst();
      throw new BundleException(first.code(), first.where(), first.what(), first.remedy());
    }
    long bytes = 0;
    try {
      Files.createDirectories(folder);
      for (Artifact artifact : bundle.artifacts()) {
        Path file = folder.resolve(fileName(artifact));
        bundle.compress(artifact, file);
        FileModes.set(file, "rw-r--r--");
        bytes += Files.size(file);
      }
    } catch (IOException e) {
      throw new BundleException(
          BundleError.BUNDLE_EXPORT_FAILED,
          folder.toString(),
          "cannot write to the directory: " + FileErrors.reason(e),
          "Check its path, its permissions and the free disk space.",
          e);
    }
    return bytes;
  }
}
