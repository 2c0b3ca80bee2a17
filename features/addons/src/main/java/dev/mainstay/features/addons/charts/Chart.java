package dev.mainstay.features.addons.charts;

import dev.mainstay.bundle.Digests;
import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.api.Manifests;
import dev.mainstay.cluster.remote.HostFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import tools.jackson.databind.json.JsonMapper;

/** The source of a release's objects on the control machine. */
public sealed interface Chart {
  /**
   * Changes whenever the content changes. Releases store it, so a new formula would upgrade them
   * all.
   */
  String digest();

  /** A chart that Mainstay provides: the text of each file by its relative path. */
  record Generated(Map<String, String> files) implements Chart {
    @Override
    public String digest() {
      return HostFile.sha256(JsonMapper.shared().writeValueAsBytes(new TreeMap<>(files)));
    }

    /** Returns the chart's directory. */
    Path writeTo(Path scratch) throws IOException {
      Path directory = scratch.resolve("chart");
      for (Map.Entry<String, String> file : files.entrySet()) {
        Path path = directory.resolve(file.getKey());
        Files.createDirectories(path.resolveSibling("."));
        Files.writeString(path, file.getValue());
      }
      return directory;
    }
  }

  /** Manifests, which need no rendering. */
  record Plain(List<KubeObject> objects) implements Chart {
    /** The digest of the chart in which Mainstay 4f7c929d wrapped manifests. */
    @Override
    public String digest() {
      Map<String, String> files = new HashMap<>();
      files.put("Chart.yaml", "apiVersion: v2\nname: manifests\nversion: 0.0.0\n");
      files.put(
          "templates/objects.yaml",
          """
          {{- range $path, $_ := .Files.Glob "objects/*" }}
          {{ $.Files.Get $path }}
          {{- end }}
          """);
      for (KubeObject object : objects) {
        // That chart lost this text, so its releases need an upgrade.
        files.put(
            String.format(Locale.ROOT, "objects/%05d.yaml", files.size()),
            Manifests.join(List.of(object)).replace("<no value>", "\0"));
      }
      return new Generated(files).digest();
    }
  }

  /** A chart directory or a chart archive. */
  record OnDisk(Path path, String digest) implements Chart {
    static OnDisk read(Path path) throws IOException {
      return new OnDisk(path, digestOf(path, SourceFiles.in(path, HelmIgnore.of(path))));
    }

    /** Mainstay 4f7c929d also counted the files that Helm ignores. Empty if they cannot be read. */
    Optional<String> digestWithIgnoredFiles() {
      try {
        return Optional.of(digestOf(path, SourceFiles.in(path)));
      } catch (IOException unreadable) {
        return Optional.empty();
      }
    }

    private static String digestOf(Path root, List<Path> files) throws IOException {
      StringBuilder digests = new StringBuilder();
      for (Path file : files) {
        digests.append(Digests.of(file)).append(SourceFiles.name(root, file)).append('\n');
      }
      return HostFile.sha256(digests.toString());
    }
  }
}
