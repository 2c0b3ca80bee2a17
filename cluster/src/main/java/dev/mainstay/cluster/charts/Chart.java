package dev.mainstay.cluster.charts;

import dev.mainstay.bundle.Digests;
import dev.mainstay.cluster.remote.HostFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.json.JsonMapper;

/** A chart on the control machine. */
sealed interface Chart {
  /** Changes whenever the chart's content changes. */
  String digest() throws IOException;

  /**
   * The chart's directory or archive. Files that do not exist yet are written to {@code scratch}.
   */
  Path location(Path scratch) throws IOException;

  /** A chart that Mainstay provides or generates: the text of each file by its relative path. */
  record Generated(Map<String, String> files) implements Chart {
    @Override
    public String digest() {
      return HostFile.sha256(JsonMapper.shared().writeValueAsBytes(new TreeMap<>(files)));
    }

    @Override
    public Path location(Path scratch) throws IOException {
      Path directory = scratch.resolve("chart");
      for (Map.Entry<String, String> file : files.entrySet()) {
        Path path = directory.resolve(file.getKey());
        Files.createDirectories(path.resolveSibling("."));
        Files.writeString(path, file.getValue());
      }
      return directory;
    }
  }

  /** A chart directory or a chart archive. */
  record OnDisk(Path path) implements Chart {
    @Override
    public String digest() throws IOException {
      StringBuilder digests = new StringBuilder();
      for (Path file : SourceFiles.in(path)) {
        digests.append(Digests.of(file)).append(SourceFiles.name(path, file)).append('\n');
      }
      return HostFile.sha256(digests.toString());
    }

    @Override
    public Path location(Path scratch) {
      return path;
    }
  }
}
