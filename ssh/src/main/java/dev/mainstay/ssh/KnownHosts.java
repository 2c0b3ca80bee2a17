package dev.mainstay.ssh;

import dev.mainstay.model.Address;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.storage.WholeFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;

/**
 * Mutable: the pinned host keys, by node name. A host may therefore change its address, but not its
 * key. The file has one line per key, as in OpenSSH's known_hosts: {@code m1 ssh-ed25519 AAAA...}.
 */
public final class KnownHosts {
  // the lock of a file holds off other processes, not other threads
  private static final ReentrantLock CHANGING = new ReentrantLock();

  private final Path file;
  private final Map<NodeName, Replacement> replacements;
  private final Map<String, List<String>> keys = new HashMap<>();

  /** The state of the file that {@code keys} was read from; empty before the first read. */
  private String version = "";

  /**
   * A node name that may move to another machine.
   *
   * @param at the address of the new machine
   * @param before the keys that were pinned for the name, oldest first; an earlier inspection may
   *     already have pinned the key of the new machine
   */
  private record Replacement(Address at, List<String> before) {}

  public KnownHosts(Path file) {
    this(file, Map.of());
  }

  private KnownHosts(Path file, Map<NodeName, Replacement> replacements) {
    this.file = file;
    this.replacements = Map.copyOf(replacements);
  }

  /**
   * The same keys, where each name may get another machine, at the address given: the machine there
   * is met as if for the first time, once. At any other address the name stands for its old machine
   * and has one of the keys that were pinned for the name so far.
   */
  public synchronized KnownHosts replacing(Map<NodeName, Address> names) {
    Map<NodeName, Replacement> fresh = new HashMap<>();
    names.forEach((name, at) -> fresh.put(name, new Replacement(at, all(name))));
    return new KnownHosts(file, fresh);
  }

  public Path file() {
    return file;
  }

  /**
   * The keys of which {@code node} must have one at its address, as {@code TYPE BASE64}; empty
   * where it may have a new one.
   */
  public synchronized List<String> find(NodeSpec node) {
    Replacement replacement = replacements.get(node.name());
    List<String> last = pinned(node.name()).stream().toList();
    if (replacement == null) {
      return last;
    }
    if (!replacement.at().equals(node.address())) {
      return replacement.before();
    }
    // the new machine was met already: nobody else may come after it
    return all(node.name()).equals(replacement.before()) ? List.of() : last;
  }

  /** The key pinned for {@code node} as {@code TYPE BASE64}, even if it may get a new one. */
  public synchronized Optional<String> pinned(NodeName node) {
    return all(node).stream().reduce((earlier, later) -> later);
  }

  /** The names for which {@code key}, a {@code TYPE BASE64}, is currently pinned, sorted. */
  public synchronized List<String> namesOf(String key) {
    refresh();
    return keys.entrySet().stream()
        .filter(pins -> pins.getValue().getLast().equals(key))
        .map(Map.Entry::getKey)
        .sorted()
        .toList();
  }

  private synchronized List<String> all(NodeName node) {
    refresh();
    return List.copyOf(keys.getOrDefault(node.value(), List.of()));
  }

  private synchronized void refresh() {
    // other runs change the file too, and reading it for each of thousands of hosts is too slow
    String now = version();
    if (!now.equals(version)) {
      keys.clear();
      for (String line : lines()) {
        String[] parts = line.split(" ", 2);
        if (parts.length == 2) {
          keys.computeIfAbsent(parts[0], _ -> new ArrayList<>()).add(parts[1].strip());
        }
      }
      version = now;
    }
  }

  private String version() {
    try {
      BasicFileAttributes its = Files.readAttributes(file, BasicFileAttributes.class);
      return its.fileKey() + " " + its.size() + " " + its.lastModifiedTime();
    } catch (IOException missing) {
      return "missing";
    }
  }

  /** Pins {@code key}, a {@code TYPE BASE64}, for {@code node} from now on. */
  public synchronized void pin(NodeName node, String key) {
    underLock(target -> {
      List<String> pinned = new ArrayList<>(all(node));
      String line = node + " " + key + "\n";
      if (Files.exists(target)) {
        // people edit this file: what they wrote stays as it is
        Files.writeString(
            target, endsInLineBreak(target) ? line : "\n" + line, StandardOpenOption.APPEND);
      } else {
        WholeFile.write(target, line, "rw-r--r--");
      }
      pinned.add(key.strip());
      keys.put(node.value(), pinned);
      version = version();
    });
  }

  private static boolean endsInLineBreak(Path target) throws IOException {
    try (FileChannel channel = FileChannel.open(target)) {
      ByteBuffer last = ByteBuffer.allocate(1);
      return channel.size() == 0
          || (channel.read(last, channel.size() - 1) == 1 && last.get(0) == '\n');
    }
  }

  /** Forgets the key of {@code node}: its host was replaced or given back. */
  public synchronized void forget(NodeName node) {
    underLock(target -> {
      List<String> before = lines();
      List<String> after = before.stream().filter(line -> !line.startsWith(node + " ")).toList();
      if (!after.equals(before)) {
        WholeFile.write(
            target,
            after.stream().map(line -> line + "\n").collect(Collectors.joining()),
            "rw-r--r--");
      }
    });
  }

  private interface Change {
    void of(Path target) throws IOException;
  }

  /** Other runs read and change the file at the same time. */
  private void underLock(Change change) {
    CHANGING.lock();
    try {
      Path target = Files.exists(file) ? file.toRealPath() : file.toAbsolutePath();
      Files.createDirectories(target.getParent());
      try (FileChannel lock =
              FileChannel.open(
                  target.resolveSibling(target.getFileName() + ".lock"),
                  StandardOpenOption.CREATE,
                  StandardOpenOption.WRITE);
          var _ = lock.lock()) {
        change.of(target);
      }
    } catch (IOException broken) {
      throw new UncheckedIOException(broken);
    } finally {
      CHANGING.unlock();
    }
  }

  private List<String> lines() {
    try {
      return Files.exists(file) ? Files.readAllLines(file) : List.of();
    } catch (IOException broken) {
      throw new UncheckedIOException(broken);
    }
  }
}
