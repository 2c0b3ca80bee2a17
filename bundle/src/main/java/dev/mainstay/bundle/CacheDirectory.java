package dev.mainstay.bundle;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;

/**
 * A directory whose entries are directories that are always complete. One process at a time,
 * holding a lock, creates an entry under a temporary name, flushes it to disk and renames it.
 *
 * @param manifest the name of the file that describes an entry
 */
record CacheDirectory(Path directory, String manifest) {
  private static final boolean IS_WINDOWS = File.separatorChar == '\\';
  private static final String UNFINISHED = ".unfinished-";

  /** The lock of a file excludes other processes. These locks exclude the threads of this one. */
  private static final Map<Path, ReentrantLock> CREATING = new ConcurrentHashMap<>();

  /** Writes the files of an entry. */
  interface Filler {
    /** Returns the content of the manifest. */
    byte[] fill(Path empty) throws IOException, InterruptedException;
  }

  boolean has(String name) {
    return Files.isRegularFile(directory.resolve(name).resolve(manifest));
  }

  /**
   * The entry {@code name}, which {@code filler} creates if it is missing.
   *
   * @param waiting is called before this process waits for another one
   */
  Path findOrCreate(String name, Runnable waiting, Filler filler)
      throws IOException, InterruptedException {
    Path path = directory.resolve(name);
    // An existing entry can be used while another one is being created.
    if (has(name)) {
      return path;
    }
    Files.createDirectories(directory);
    ReentrantLock creating =
        CREATING.computeIfAbsent(directory.toRealPath(), _ -> new ReentrantLock());
    if (creating.isLocked() && !creating.isHeldByCurrentThread()) {
      waiting.run();
    }
    creating.lockInterruptibly();
    try {
      return create(name, waiting, filler);
    } finally {
      creating.unlock();
    }
  }

  private Path create(String name, Runnable waiting, Filler filler)
      throws IOException, InterruptedException {
    Path path = directory.resolve(name);
    try (FileChannel channel =
            FileChannel.open(
                directory.resolve(".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock lock = lock(channel, waiting)) {
      if (!lock.isValid()) {
        throw new IOException("the lock of " + directory + " was lost");
      }
      // The process that held the lock may have created it.
      if (has(name)) {
        return path;
      }
      removeUnfinished();
      BundleCache.delete(path);
      Path unfinished = Files.createDirectory(directory.resolve(UNFINISHED + name));
      try {
        Files.write(unfinished.resolve(manifest), filler.fill(unfinished));
        sync(unfinished);
        Files.move(unfinished, path, StandardCopyOption.ATOMIC_MOVE);
        syncOne(directory);
      } finally {
        BundleCache.delete(unfinished);
      }
      return path;
    }
  }

  private FileLock lock(FileChannel channel, Runnable waiting) throws IOException {
    try {
      FileLock lock = channel.tryLock();
      if (lock != null) {
        return lock;
      }
      waiting.run();
      return channel.lock();
    } catch (OverlappingFileLockException e) {
      throw new BundleException(
          BundleError.BUNDLE_CACHE_BUSY,
          directory.toString(),
          "this process is already creating a bundle in this cache",
          "Create one bundle at a time.",
          e);
    }
  }

  /** The lock is held, so every unfinished entry belongs to a process that has exited. */
  private void removeUnfinished() throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      for (Path entry :
          entries.filter(path -> path.getFileName().toString().startsWith(UNFINISHED)).toList()) {
        BundleCache.delete(entry);
      }
    }
  }

  private static void sync(Path tree) throws IOException {
    try (Stream<Path> entries = Files.walk(tree)) {
      for (Path entry : entries.toList()) {
        syncOne(entry);
      }
    }
  }

  /** Windows can flush only files that are open for writing, and no directories. */
  private static void syncOne(Path path) throws IOException {
    if (IS_WINDOWS && Files.isDirectory(path)) {
      return;
    }
    try (FileChannel channel =
        FileChannel.open(path, IS_WINDOWS ? StandardOpenOption.WRITE : StandardOpenOption.READ)) {
      channel.force(true);
    }
  }
}
