package dev.mainstay.server.storage;

import dev.mainstay.bundle.BundleCache;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.storage.FileErrors;
import dev.mainstay.model.storage.FileModes;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** The directory of one instance. Only its owner can read it. */
public record DataDirectory(Path path) {

  /** Creates the directory if it is missing. */
  public static DataDirectory create(Path path) {
    try {
      Files.createDirectories(path, FileModes.of(path, "rwx------"));
      return new DataDirectory(path.toRealPath());
    } catch (IOException failed) {
      throw unusable(path, failed);
    }
  }

  public Path sqliteFile() {
    return path.resolve("mainstay.db");
  }

  public Path keyFile() {
    return path.resolve("secret.key");
  }

  public Path backups() {
    return path.resolve("backups");
  }

  /** Temporary copies of cluster files. */
  public Path workspaces() {
    return path.resolve("workspaces");
  }

  /** The downloaded charts and images of each cluster. */
  public Path caches() {
    return path.resolve("caches");
  }

  /**
   * Reserves the directory for this process until the channel is closed, and deletes the temporary
   * files of an earlier process.
   *
   * @throws Failure.Locked if a server is using the directory
   */
  public FileChannel lock() {
    try {
      FileChannel channel =
          FileChannel.open(
              path.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      if (channel.tryLock() == null) {
        channel.close();
        throw inUse();
      }
      BundleCache.delete(workspaces());
      try (DirectoryStream<Path> libraries =
          Files.newDirectoryStream(path, "sqlite-*sqlitejdbc*")) {
        for (Path library : libraries) {
          Files.deleteIfExists(library);
        }
      }
      Files.createDirectories(workspaces(), FileModes.of(path, "rwx------"));
      return channel;
    } catch (OverlappingFileLockException sameProcess) {
      throw inUse();
    } catch (IOException failed) {
      throw unusable(path, failed);
    }
  }

  private Failure inUse() {
    return new Failure.Locked(
        StorageError.DATA_DIRECTORY_IN_USE,
        "a running server is using " + path,
        "Stop that server, or choose another directory with `--data`.");
  }

  private static Failure unusable(Path path, IOException why) {
    return new Failure.Failed(
        GeneralError.LOCAL_IO,
        "cannot use the data directory " + path + ": " + FileErrors.reason(why),
        "Check its permissions, or choose another directory with `--data`.");
  }
}
