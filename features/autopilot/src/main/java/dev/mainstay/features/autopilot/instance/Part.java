package dev.mainstay.features.autopilot.instance;

import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.ssh.Secret;
import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A directory of the instance, which is always replaced as a whole.
 *
 * @param name its path in the instance's directory
 * @param files by their paths in this directory
 */
record Part(String name, Map<String, Content> files) {
  static final String CACHE = "cache/mainstay/bundles/";

  /** The content of one file, which may be secret. */
  sealed interface Content {
    long size() throws IOException;

    InputStream open() throws IOException;
  }

  record OnDisk(Path file) implements Content {
    @Override
    public long size() throws IOException {
      return Files.size(file);
    }

    @Override
    public InputStream open() throws IOException {
      return Files.newInputStream(file);
    }
  }

  record InMemory(Secret bytes) implements Content {
    static InMemory of(String text) {
      return new InMemory(Secret.of(text));
    }

    @Override
    public long size() {
      return bytes.reveal().length;
    }

    @Override
    public InputStream open() {
      return new ByteArrayInputStream(bytes.reveal());
    }
  }

  /**
   * The files in {@code directory}, without the compressed copies that a delivery adds to a cache.
   */
  static Part of(String name, Path directory) throws IOException {
    Map<String, Content> files = new TreeMap<>();
    try (Stream<Path> all = Files.walk(directory)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        String own = file.getFileName().toString();
        String original = own.replaceFirst("(@\\d+)?[.]gz$", "");
        boolean isDerived =
            own.startsWith("compressing")
                || (!original.equals(own) && Files.exists(file.resolveSibling(original)));
        if (!name.startsWith(CACHE) || !isDerived) {
          files.put(relative(directory, file), new OnDisk(file));
        }
      }
    }
    return new Part(name, files);
  }

  static String relative(Path directory, Path file) {
    return directory.relativize(file).toString().replace(File.separatorChar, '/');
  }

  /** Whether the host of {@code report} has exactly these files. A cache may have more. */
  boolean isOn(InstanceReport report) throws IOException {
    for (Map.Entry<String, Content> file : files.entrySet()) {
      String path = name + "/" + file.getKey();
      if (report.sizes().getOrDefault(path, -1L) != file.getValue().size()
          || (report.digests().containsKey(path)
              && !digest(file.getValue()).equals(report.digests().get(path)))) {
        return false;
      }
    }
    return name.startsWith(CACHE)
        || report.sizes().keySet().stream().filter(path -> path.startsWith(name + "/")).count()
            == files.size();
  }

  private static String digest(Content content) throws IOException {
    try (InputStream in = content.open()) {
      return HostFile.sha256(in.readAllBytes());
    }
  }

  /** Writes the input of the script {@code receive}. */
  void writeTo(OutputStream out) throws IOException {
    for (Map.Entry<String, Content> file : files.entrySet()) {
      out.write(
          (file.getValue().size() + " " + file.getKey() + "\n").getBytes(StandardCharsets.UTF_8));
      try (InputStream in = file.getValue().open()) {
        in.transferTo(out);
      }
    }
    out.write("end\n".getBytes(StandardCharsets.UTF_8));
  }
}
