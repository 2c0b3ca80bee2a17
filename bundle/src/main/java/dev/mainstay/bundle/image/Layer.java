package dev.mainstay.bundle.image;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;

/**
 * Mutable: the files of one image layer. The same files always produce the same bytes: entries are
 * sorted, owned by root, and share one timestamp, which is 1970 by default.
 *
 * <p>The layer is not compressed. The hosts of a cluster may share two cores, and decompressing 700
 * MB on each of five hosts then takes longer than transferring the data.
 */
public final class Layer {
  private static final int DIRECTORY_MODE = 0755;

  private sealed interface Entry {
    record Directory(int mode) implements Entry {}

    record File(Path content, int mode) implements Entry {}

    record Link(String target) implements Entry {}
  }

  private final Map<String, Entry> entries = new TreeMap<>();
  private final Instant time;

  public Layer() {
    this(Instant.EPOCH);
  }

  /** One whose files all have the time {@code time}. */
  public Layer(Instant time) {
    this.time = time;
  }

  /**
   * Adds a file.
   *
   * @param path in the image, without a leading slash
   * @param content read when the layer is written
   */
  public Layer file(String path, Path content, int mode) {
    put(path, new Entry.File(content, mode));
    return this;
  }

  /** A symbolic link at {@code path} to {@code target}, as it is to be written. */
  public Layer link(String path, String target) {
    put(path, new Entry.Link(target));
    return this;
  }

  /** Adds the files and links below {@code folder} whose path in the image is {@code wanted}. */
  public Layer tree(Path folder, String prefix, Predicate<String> wanted) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted().toList()) {
        String path = prefix + folder.relativize(file);
        if (!wanted.test(path)) {
          continue;
        }
        if (Files.isSymbolicLink(file)) {
          link(path, Files.readSymbolicLink(file).toString());
        } else if (Files.isRegularFile(file)) {
          file(path, file, Files.isExecutable(file) ? 0755 : 0644);
        }
      }
    }
    return this;
  }

  public Layer directory(String path, int mode) {
    put(path, new Entry.Directory(mode));
    return this;
  }

  private void put(String path, Entry entry) {
    int slash = path.lastIndexOf('/');
    if (slash > 0 && !entries.containsKey(path.substring(0, slash))) {
      put(path.substring(0, slash), new Entry.Directory(DIRECTORY_MODE));
    }
    entries.put(path, entry);
  }

  /** Writes the layer as a tar archive. */
  public void write(OutputStream out) throws IOException {
    try (TarArchiveOutputStream tar =
        new TarArchiveOutputStream(out, StandardCharsets.UTF_8.name())) {
      tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
      tar.setBigNumberMode(TarArchiveOutputStream.BIGNUMBER_POSIX);
      for (Map.Entry<String, Entry> named : entries.entrySet()) {
        String path = named.getKey();
        switch (named.getValue()) {
          case Entry.Directory directory -> {
            TarArchiveEntry entry = timed(path + "/", TarConstants.LF_DIR, directory.mode());
            tar.putArchiveEntry(entry);
          }
          case Entry.Link link -> {
            TarArchiveEntry entry = timed(path, TarConstants.LF_SYMLINK, 0777);
            entry.setLinkName(link.target());
            tar.putArchiveEntry(entry);
          }
          case Entry.File file -> {
            TarArchiveEntry entry = timed(path, TarConstants.LF_NORMAL, file.mode());
            entry.setSize(Files.size(file.content()));
            tar.putArchiveEntry(entry);
            Files.copy(file.content(), tar);
          }
        }
        tar.closeArchiveEntry();
      }
    }
  }

  private TarArchiveEntry timed(String path, byte type, int mode) {
    TarArchiveEntry entry = entry(path, type, mode);
    entry.setModTime(time.toEpochMilli());
    return entry;
  }

  static TarArchiveEntry entry(String path, byte type, int mode) {
    TarArchiveEntry entry = new TarArchiveEntry(path, type);
    entry.setMode(mode);
    entry.setModTime(0L);
    entry.setIds(0, 0);
    entry.setNames("", "");
    return entry;
  }
}
