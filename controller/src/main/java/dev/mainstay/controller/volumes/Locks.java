package dev.mainstay.controller.volumes;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Mutable and thread-safe: named locks among the threads of all agents on this node. */
final class Locks {
  private static final Duration POLL = Duration.ofMillis(100);

  private final Path directory;

  /** Closing any descriptor of a file would release the lock of the whole process. */
  private final Set<String> held = ConcurrentHashMap.newKeySet();

  Locks(Path directory) {
    this.directory = directory;
  }

  /** Runs {@code work} with all {@code names}. False if one of them is taken. */
  boolean tryWith(List<String> names, Runnable work) {
    if (names.isEmpty()) {
      work.run();
      return true;
    }
    String name = names.getFirst();
    if (!held.add(name)) {
      return false;
    }
    try (FileChannel file =
            FileChannel.open(
                Files.createDirectories(directory).resolve(name),
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE);
        FileLock lock = file.tryLock()) {
      return lock != null && tryWith(names.subList(1, names.size()), work);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    } finally {
      held.remove(name);
    }
  }

  /** Waits for them. It holds none meanwhile, so it cannot deadlock. */
  void with(List<String> names, Runnable work) {
    try {
      while (!tryWith(names, work)) {
        Thread.sleep(POLL);
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("the agent was interrupted", interrupted);
    }
  }
}
