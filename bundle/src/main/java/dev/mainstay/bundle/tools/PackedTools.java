package dev.mainstay.bundle.tools;

import dev.mainstay.bundle.BundleCache;
import dev.mainstay.bundle.BundleException;
import dev.mainstay.bundle.Digests;
import dev.mainstay.bundle.HostToolPins;
import dev.mainstay.bundle.debian.DebianPackages;
import dev.mainstay.model.Architecture;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.LocalDateTime;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;

/**
 * The host tools and the Java runtime for masters, which Mainstay's packages include in a separate
 * jar. An installed package therefore needs neither apt nor Linux.
 *
 * @param artifact the name of the packed artifact
 */
public record PackedTools(ClassLoader classes, String artifact) {
  /** The same jar from the same files. */
  private static final LocalDateTime TIME = LocalDateTime.of(1980, 1, 1, 0, 0);

  /** The host tools in a jar that {@code classes} may have. */
  public PackedTools(ClassLoader classes) {
    this(classes, HostTools.NAME);
  }

  /** Makes the jar, for {@code ./package}; the argument is where. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    Path jar = Path.of(arguments[0]).toAbsolutePath();
    Path work = Files.createTempDirectory(jar.getParent(), "tools");
    Map<String, String> environment = System.getenv();
    try {
      Map<String, HostTools.Archive> archives = new TreeMap<>();
      for (Architecture architecture : Architecture.values()) {
        Path folder = Files.createDirectory(work.resolve(architecture.word()));
        DebianPackages debian = new DebianPackages(architecture, environment);
        archives.put(
            HostToolPins.packedResource(HostTools.NAME, architecture),
            HostTools.download(debian, architecture, folder).write(folder.resolve("tools.tar.gz")));
        archives.put(
            HostToolPins.packedResource(JavaRuntime.NAME, architecture),
            JavaRuntime.download(debian, architecture, folder.resolve("java")));
      }
      write(jar, archives);
    } catch (BundleException failed) {
      System.err.println("package: cannot package the host tools: " + failed.getMessage());
      System.exit(1);
    } finally {
      BundleCache.delete(work);
    }
  }

  /** Writes a jar with {@code archives}, each under the name of its resource. */
  static void write(Path jar, Map<String, HostTools.Archive> archives) throws IOException {
    try (JarOutputStream out =
        new JarOutputStream(new BufferedOutputStream(Files.newOutputStream(jar)))) {
      for (Map.Entry<String, HostTools.Archive> named : archives.entrySet()) {
        String name = named.getKey();
        HostTools.Archive archive = named.getValue();
        out.putNextEntry(timed(name + ".about"));
        out.write((archive.version() + "\n" + archive.origin()).getBytes(StandardCharsets.UTF_8));
        out.putNextEntry(timed(name + ".sha256"));
        out.write(Digests.of(archive.file()).getBytes(StandardCharsets.UTF_8));
        out.putNextEntry(timed(name));
        Files.copy(archive.file(), out);
      }
    }
  }

  private static JarEntry timed(String name) {
    JarEntry entry = new JarEntry(name);
    entry.setTimeLocal(TIME);
    return entry;
  }

  /** Whether there are any. */
  public boolean isThere() {
    return classes.getResource(name(Architecture.here())) != null;
  }

  /** The SHA-256 digest of the archive; empty unless Mainstay runs from a package. */
  public Optional<String> digest(Architecture architecture) throws IOException {
    if (!isThere()) {
      return Optional.empty();
    }
    try (InputStream digest = open(name(architecture) + ".sha256")) {
      return Optional.of(new String(digest.readAllBytes(), StandardCharsets.UTF_8));
    }
  }

  /** Writes the archive for hosts of {@code architecture} to {@code file}. */
  public HostTools.Archive copy(Architecture architecture, Path file) throws IOException {
    String name = name(architecture);
    try (InputStream archive = open(name);
        InputStream about = open(name + ".about")) {
      Files.copy(archive, file, StandardCopyOption.REPLACE_EXISTING);
      String[] said = new String(about.readAllBytes(), StandardCharsets.UTF_8).split("\n", 2);
      return new HostTools.Archive(file, said[0], said[1]);
    }
  }

  private String name(Architecture architecture) {
    return HostToolPins.packedResource(artifact, architecture);
  }

  private InputStream open(String name) throws IOException {
    InputStream found = classes.getResourceAsStream(name);
    if (found == null) {
      throw new IOException("this Mainstay package does not contain " + name);
    }
    return found;
  }
}
