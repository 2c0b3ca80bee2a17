package dev.mainstay.bundle.debian;

import dev.mainstay.bundle.BundleError;
import dev.mainstay.bundle.BundleException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.ar.ArArchiveEntry;
import org.apache.commons.compress.archivers.ar.ArArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.tukaani.xz.XZInputStream;

/**
 * Mutable: files of Debian packages, unpacked without dpkg. They are stored under numbers, and
 * links only in memory, because iptables has file names that differ only in case and the control
 * machine's file system may support neither that nor links.
 */
public final class DebFiles {
  private static final int MOST_LINKS = 20;

  private final Path directory;
  private final Map<String, String> owners = new TreeMap<>();
  private final Map<String, Path> contents = new HashMap<>();
  private final Map<String, String> links = new HashMap<>();

  /** Stores the files in {@code directory}, which must be empty. */
  public DebFiles(Path directory) throws IOException {
    this.directory = Files.createDirectories(directory);
  }

  /** Adds the files of {@code deb} whose path, such as {@code usr/bin/ip}, is {@code wanted}. */
  public DebFiles add(DebianPackages.Deb deb, Predicate<String> wanted) throws IOException {
    try (ArArchiveInputStream ar =
        new ArArchiveInputStream(new BufferedInputStream(Files.newInputStream(deb.file())))) {
      for (ArArchiveEntry member = ar.getNextEntry(); member != null; member = ar.getNextEntry()) {
        if (member.getName().startsWith("data.tar")) {
          add(deb.name(), new TarArchiveInputStream(decompressed(member.getName(), ar)), wanted);
          return this;
        }
      }
    }
    throw new IOException(deb.file() + " is not a Debian package: it has no data.tar");
  }

  private void add(String owner, TarArchiveInputStream tar, Predicate<String> wanted)
      throws IOException {
    for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
      String path = normalized(entry.getName());
      if (entry.isDirectory() || !wanted.test(path)) {
        continue;
      }
      owners.put(path, owner);
      if (entry.isSymbolicLink() || entry.isLink()) {
        String target = entry.getLinkName();
        boolean isRelative = entry.isSymbolicLink() && !target.startsWith("/");
        links.put(path, normalized(isRelative ? path + "/../" + target : target));
      } else {
        Path file = Files.createTempFile(directory, "", "");
        try (var out = Files.newOutputStream(file)) {
          tar.transferTo(out);
        }
        contents.put(path, file);
      }
    }
  }

  /** Decompresses {@code in} according to the suffix of {@code name}. */
  static InputStream decompressed(String name, InputStream in) throws IOException {
    if (name.endsWith(".xz")) {
      return new XZInputStream(in);
    }
    return name.endsWith(".gz") ? new GZIPInputStream(in) : in;
  }

  /** The paths of all files and links, sorted. */
  public List<String> paths() {
    return List.copyOf(owners.keySet());
  }

  /** The package that contains {@code path}, which is one of {@link #paths}. */
  public String owner(String path) {
    return Objects.requireNonNull(owners.get(path), path);
  }

  /**
   * The content of {@code path}. Follows links to files and a link to its directory.
   *
   * @throws BundleException if no package has it
   */
  public Path content(String path) {
    String at = path;
    for (int i = 0; i < MOST_LINKS; i++) {
      Path content = contents.get(at);
      if (content != null) {
        return content;
      }
      int slash = Math.max(0, at.lastIndexOf('/'));
      String parent = at.substring(0, slash);
      at = links.getOrDefault(at, links.getOrDefault(parent, parent) + at.substring(slash));
    }
    throw new BundleException(
        BundleError.UPSTREAM_LAYOUT_CHANGED,
        "Debian packages",
        "no package contains /" + path,
        "Debian has changed its packages. Update Mainstay, or report this as a bug.");
  }

  /** A path in a tar archive without {@code .}, {@code ..} and a leading slash. */
  public static String normalized(String path) {
    Deque<String> names = new ArrayDeque<>();
    for (String name : path.split("/", -1)) {
      if (name.equals("..")) {
        names.pollLast();
      } else if (!name.isEmpty() && !name.equals(".")) {
        names.addLast(name);
      }
    }
    return String.join("/", names);
  }
}
