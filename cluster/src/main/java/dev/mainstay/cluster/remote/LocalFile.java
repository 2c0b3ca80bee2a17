package dev.mainstay.cluster.remote;

import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.Failure;
import dev.mainstay.model.storage.FileErrors;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads a file that the cluster file names, to copy it to hosts. */
public final class LocalFile {
  private static final int MAX_BYTES = 4 << 20;

  private static final Pattern CERTIFICATE =
      Pattern.compile("-----BEGIN CERTIFICATE-----[A-Za-z0-9+/=\\s]+-----END CERTIFICATE-----");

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
   * Only its certificates, because the file may also contain a private key.
   *
   * @throws Failure.InvalidFile if it is unreadable or has none
   */
  public static String certificates(Path file) {
    String text =
        CERTIFICATE
            .matcher(read(file).replace("\r", ""))
            .results()
            .map(found -> found.group() + "\n")
            .collect(Collectors.joining());
    if (text.isEmpty()) {
      throw new Failure.InvalidFile(
          ClusterFileError.REFERENCED_FILE_UNUSABLE,
          file + " contains no certificate in PEM format",
          "Nothing was changed. To convert a DER file, run `openssl x509 -inform der -in FILE`.");
    }
    return text;
  }

  /**
   * {@code content} without the byte order mark and the carriage returns that editors on Windows
   * add.
   */
  public static String asScript(String content) {
    return content.replaceFirst("^\\xEF\\xBB\\xBF", "").replace("\r\n", "\n");
  }
}
