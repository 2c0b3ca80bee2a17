package dev.mainstay.bundle;

import dev.mainstay.model.Problem;
import dev.mainstay.model.storage.FileErrors;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.commons.io.input.BoundedInputStream;

/**
 * An artifact on the control machine.
 *
 * @param directory the directory that {@link Artifact#file} is relative to
 */
record StoredArtifact(Path directory, Artifact artifact) {
  Path file() {
    return directory.resolve(artifact.file());
  }

  InputStream read() throws IOException {
    InputStream file = Files.newInputStream(file());
    if (artifact.hasOwnFile()) {
      return file;
    }
    try {
      file.skipNBytes(artifact.offset());
      return BoundedInputStream.builder().setInputStream(file).setMaxCount(artifact.size()).get();
    } catch (EOFException e) {
      file.close();
      throw new IOException(file() + " is truncated and does not contain " + artifact.name(), e);
    } catch (IOException e) {
      file.close();
      throw e;
    }
  }

  /** The number of bytes that {@link #read} returns, also if the file is damaged. */
  long size() throws IOException {
    long size = Files.size(file()) - artifact.offset();
    return artifact.hasOwnFile() ? size : Math.clamp(size, 0, artifact.size());
  }

  /** Reads the whole artifact and compares it with its size and digest. */
  Optional<Problem> problem() {
    return damage()
        .map(what ->
            Problem.error(
                BundleError.BUNDLE_CORRUPTED,
                file().toString(),
                what,
                "Delete " + directory + ", then fetch or build the bundle again."));
  }

  private Optional<String> damage() {
    if (!Files.isRegularFile(file())) {
      return Optional.of("the file is missing");
    }
    try {
      if (size() != artifact.size()) {
        return Optional.of(
            "the file has %d bytes, but the manifest specifies %d"
                .formatted(size(), artifact.size()));
      }
      try (InputStream in = read()) {
        return Optional.of(Digests.of(in, Digests.sha256()))
            .filter(sha256 -> !sha256.equals(artifact.sha256()))
            .map(sha256 ->
                "the file has the SHA-256 digest %s, but the manifest specifies %s"
                    .formatted(sha256, artifact.sha256()));
      }
    } catch (IOException e) {
      return Optional.of("cannot read the file: " + FileErrors.reason(e));
    }
  }
}
