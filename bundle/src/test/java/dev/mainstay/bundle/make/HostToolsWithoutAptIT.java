package dev.mainstay.bundle.make;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.mainstay.bundle.ArtifactLock;
import dev.mainstay.bundle.BundleProgress;
import dev.mainstay.bundle.HostToolPins;
import dev.mainstay.bundle.Parts;
import dev.mainstay.bundle.Pins;
import dev.mainstay.bundle.Upstream;
import dev.mainstay.bundle.download.Downloads;
import dev.mainstay.bundle.download.Network;
import dev.mainstay.bundle.tools.PackedTools;
import dev.mainstay.bundle.tools.SharedHostTools;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.UpstreamSpec;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Mainstay's own Debian client against a local mirror. apt downloads the mirror's content once, so
 * the indexes, signatures and packages are Debian's real ones.
 */
@Tag("apt")
final class HostToolsWithoutAptIT {
  private static final Architecture ARCH = Architecture.AMD64;
  private static final String RELEASE = "trixie_InRelease";

  /** The mirror's files: packages by file name, others by their path below dists. */
  private static final Map<String, Path> ARCHIVE = new HashMap<>();

  private static Path madeWithApt;

  @TempDir private Path directory;
  private final Map<String, Path> served = new ConcurrentHashMap<>(ARCHIVE);
  private HttpServer server;

  @BeforeAll
  static void fillMirror() throws Exception {
    SharedHostTools tools = SharedHostTools.of(ARCH);
    madeWithApt = tools.archive().file();
    try (Stream<Path> files = Files.walk(tools.apt())) {
      files
          .filter(file -> file.toString().matches(".*/apt/(archives|lists)/[^/]+"))
          .forEach(file ->
              ARCHIVE.put(
                  file.getFileName().toString().replaceFirst(".*_dists_|(?<=_)\\d+%3a", ""), file));
    }
  }

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::serve);
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private void serve(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath();
    Path file = served.get(path.replaceFirst(".*/dists/|.*/pool/.*/", "").replace('/', '_'));
    try (exchange) {
      exchange.sendResponseHeaders(file == null ? 404 : 200, file == null ? -1 : Files.size(file));
      if (file != null) {
        Files.copy(file, exchange.getResponseBody());
      }
    }
  }

  private Path fetch() throws Exception {
    UpstreamSpec.Mirror mirror =
        new UpstreamSpec.Mirror(
            URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/debian"),
            Optional.empty());
    Upstream upstream =
        new Upstream(
            new UpstreamSpec(
                Map.of(), Map.of("deb.debian.org", mirror, "security.debian.org", mirror)),
            Map.of());
    Making making =
        new Making(Pins.of(KubernetesVersion.DEFAULT), directory, ARCH, ArtifactLock.none());
    Path kept = Files.createDirectory(directory.resolve("kept"));
    try (Downloads downloads = new Downloads(Network.of(Map.of()), upstream, kept, _ -> {})) {
      new ToolSources(new PackedTools(ClassLoader.getSystemClassLoader()), upstream, Map.of())
          .take(ARCH, making, downloads, new Parts(BundleProgress.NONE));
    }
    return directory.resolve(HostToolPins.ARTIFACT + ".tar.gz");
  }

  private String text(String name) throws IOException {
    return Files.readString(Objects.requireNonNull(served.get(name)));
  }

  private void replace(String name, String content) throws IOException {
    served.put(name, Files.writeString(directory.resolve("replaced"), content));
  }

  @Test
  void givesTheSameBytesAsApt() throws Exception {
    assertThat(Files.mismatch(fetch(), madeWithApt)).isEqualTo(-1);
  }

  @Test
  void refusesAReleaseFileThatWasChanged() throws IOException {
    replace(RELEASE, text(RELEASE).replace("Label: Debian", "Label: Other"));

    assertThatThrownBy(this::fetch)
        .hasMessageContaining(
            "trixie/InRelease: the file has no valid signature from Debian's archive");
  }

  @Test
  void refusesTheReleaseFileOfAnotherSuite() throws IOException {
    replace(RELEASE, text("trixie-security_InRelease"));

    assertThatThrownBy(this::fetch)
        .hasMessageContaining("\"trixie-security\", but Mainstay needs Debian trixie");
  }

  @Test
  void refusesAnIndexThatTheReleaseFileDoesNotList() throws IOException {
    replace("trixie_main_binary-amd64_Packages", "Package: haproxy\n");

    assertThatThrownBy(this::fetch).hasMessageContaining("has the checksum");
  }
}
