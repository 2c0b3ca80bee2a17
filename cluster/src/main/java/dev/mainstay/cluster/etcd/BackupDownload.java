package dev.mainstay.cluster.etcd;

import dev.mainstay.bundle.BundleCache;
import dev.mainstay.model.storage.FileModes;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Stream;

/** A temporary copy of a backup, in a directory that only the user can read. */
final class BackupDownload {
  /** No restore takes this long, so an older copy belongs to a process that was killed. */
  private static final Duration ABANDONED = Duration.ofDays(1);

  private final Path directory;

  /** Reads the files of a backup. */
  interface Reader {
    /** Writes the file whose name ends with {@code suffix}, or nothing if there is none. */
    void read(String suffix, OutputStream out) throws IOException, InterruptedException;
  }

  /** Creates a new directory in {@code parent}, and deletes the abandoned ones there. */
  BackupDownload(Path parent) throws IOException {
    BackupFolder.make(parent);
    try (Stream<Path> others = Files.list(parent)) {
      for (Path other : others.toList()) {
        if (Files.getLastModifiedTime(other).toInstant().isBefore(Instant.now().minus(ABANDONED))) {
          BundleCache.delete(other);
        }
      }
    }
    this.directory = Files.createTempDirectory(parent, "", FileModes.of(parent, "rwx------"));
  }

  /** Saves all files of {@code backup}, and returns the path of its snapshot. */
  Path save(ListBackups.Backup backup, Reader reader) throws IOException, InterruptedException {
    Path file = directory.resolve(backup.name().replace('/', '-'));
    try (OutputStream out = Files.newOutputStream(file)) {
      reader.read("", out);
    }
    Path keys = BackupFile.keysOf(file);
    try (OutputStream out = Files.newOutputStream(keys)) {
      reader.read(".pki", out);
    }
    if (Files.size(keys) == 0) {
      Files.delete(keys);
    }
    Files.writeString(BackupFile.recordOf(file), backup.record().text());
    return file;
  }

  Path directory() {
    return directory;
  }

  void delete() {
    try {
      BundleCache.delete(directory);
    } catch (IOException stillInUse) {
      // A later download deletes it.
    }
  }
}
