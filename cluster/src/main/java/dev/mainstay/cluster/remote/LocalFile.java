package dev.mainstay.cluster.remote;

import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.Failure;
import dev.mainstay.model.storage.FileErrors;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads a file that the cluster file names, to copy it to hosts. */
public final class LocalFile {
  private static final int MAX_BYTES = 4 << 20;

  private LocalFile() {}

  /**
   * Its content, with one character for each byte, as {@link HostFile#BYTES} encodes it.
   *
   * @throws Failure.InvalidFile if it is unreadable or too large
   */
  public static String read(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(MAX_BYTES + 1);
      if (bytes.length > MAX_BYTES) {
        throw new Failure.InvalidFile(
            ClusterFileError.REFERENCED_FILE_UNUSABLE,
            file + " is larger than 4 MiB",
            "Nothing was changed. Let the `prepare` script download or install large files.");
      }
      return new String(bytes, HostFile.BYTES);
    } catch (IOException unreadable) {
      throw new Failure.InvalidFile(
          ClusterFileError.REFERENCED_FILE_UNUSABLE,
          "cannot read " + file + ": " + FileErrors.reason(unreadable),
          "Nothing was changed. Check the path and the permissions of the file.");
    }
  }

  /**
   * {@code content} without the byte order mark and the carriage returns that editors on Windows
   * add.
   */
  public static String asScript(String content) {
    return content.replaceFirst("^\\xEF\\xBB\\xBF", "").replace("\r\n", "\n");
  }
}
