package dev.mainstay.bundle.image;

import static dev.mainstay.bundle.debian.DebFiles.normalized;

import dev.mainstay.bundle.Digests;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;

/**
 * Mutable: the files of a tar archive, which may be compressed with gzip. They are unpacked under
 * numbers, so that the names in the archive never reach the file system.
 */
final class ArchiveFiles {
  private static final int BUFFER = 1 << 16;
  private static final String GZIP = "1f8b";

  private static final String ZSTD = "28b52ffd";

  private final Map<String, OciArchive.Blob> files = new HashMap<>();
  private final Map<String, String> links = new HashMap<>();

  /** Unpacks {@code archive} into the empty {@code directory}. */
  ArchiveFiles(Path archive, Path directory) throws IOException {
    String magic = magic(archive);
    if (magic.equals(ZSTD)) {
      throw new IOException("it is compressed with zstd, but only gzip is supported");
    }
    try (InputStream raw = new BufferedInputStream(Files.newInputStream(archive), BUFFER);
        TarArchiveInputStream tar =
            new TarArchiveInputStream(
                magic.startsWith(GZIP) ? new GZIPInputStream(raw, BUFFER) : raw)) {
      for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
        String name = normalized(entry.getName());
        if (entry.isSymbolicLink()) {
          links.put(name, normalized(name + "/../" + entry.getLinkName()));
        } else if (entry.isLink()) {
          links.put(name, normalized(entry.getLinkName()));
        } else if (entry.isFile()) {
          Path file = Files.createTempFile(directory, "", "");
          MessageDigest digest = Digests.sha256();
          try (OutputStream out =
              new DigestOutputStream(
                  new BufferedOutputStream(Files.newOutputStream(file), BUFFER), digest)) {
            tar.transferTo(out);
          }
          files.put(name, new OciArchive.Blob("", Digests.hex(digest), file));
        }
      }
    }
  }

  /** The file {@code name} as a blob of the media type {@code type}. Follows one link. */
  Optional<OciArchive.Blob> find(String name, String type) {
    String path = normalized(name);
    return Optional.ofNullable(files.get(links.getOrDefault(path, path)))
        .map(blob -> new OciArchive.Blob(type, blob.digest(), blob.file()));
  }

  /** The media type of the image layer in {@code file}, which depends on its compression. */
  static String layerType(Path file) throws IOException {
    String magic = magic(file);
    return OciArchive.LAYER_TYPE
        + (magic.startsWith(GZIP) ? "+gzip" : magic.equals(ZSTD) ? "+zstd" : "");
  }

  private static String magic(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return HexFormat.of().formatHex(in.readNBytes(4));
    }
  }
}
