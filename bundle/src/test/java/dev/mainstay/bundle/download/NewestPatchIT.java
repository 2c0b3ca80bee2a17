package dev.mainstay.bundle.download;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.mainstay.bundle.BundleCache;
import dev.mainstay.bundle.Upstream;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.UpstreamSpec;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NewestPatchIT {
  private static final Instant START = Instant.parse("2027-01-01T00:00:00Z");

  private final AtomicReference<String> stable = new AtomicReference<>("<html>");
  private final Map<String, List<String>> headers = new ConcurrentHashMap<>();
  private final Path cache;
  private final HttpServer server;
  private final NewestPatch newest;

  NewestPatchIT(@TempDir Path cache) throws IOException {
    this.cache = cache;
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext(
        "/release/stable-1.36.txt",
        exchange -> {
          exchange.getResponseHeaders().putAll(headers);
          exchange.sendResponseHeaders(200, 0);
          exchange.getResponseBody().write((stable.get() + "\n").getBytes(StandardCharsets.UTF_8));
          exchange.close();
        });
    server.start();
    UpstreamSpec.Mirror mirror =
        new UpstreamSpec.Mirror(
            URI.create("http://127.0.0.1:" + server.getAddress().getPort()), Optional.empty());
    newest =
        new NewestPatch(
            Network.of(Map.of()),
            new Upstream(new UpstreamSpec(Map.of(), Map.of("dl.k8s.io", mirror)), Map.of()),
            new BundleCache(cache));
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private void cacheBundle(String version, int day) throws IOException {
    Path bundle = Files.createDirectory(cache.resolve("v" + version + "-fetch-0123456789abcdef"));
    Files.setLastModifiedTime(
        Files.createFile(bundle.resolve("manifest.json")),
        FileTime.from(START.plus(Duration.ofDays(day))));
  }

  private String chosenOn(int day, int minimumDays) throws InterruptedException {
    return newest
        .of(
            new KubernetesVersion(1, 36, 3),
            Duration.ofDays(minimumDays),
            START.plus(Duration.ofDays(day)))
        .toString();
  }

  @Test
  void prefersTheMirrorToTheCacheAndStaysInItsMinorVersion() throws Exception {
    cacheBundle("1.36.5", 0);
    cacheBundle("1.37.9", 0);
    for (var expected :
        Map.of("v1.36.4", "1.36.4", "v1.36.1", "1.36.3", "v1.37.8", "1.36.3", "<html>", "1.36.5")
            .entrySet()) {
      stable.set(expected.getKey());
      assertThat(chosenOn(0, 0)).isEqualTo(expected.getValue());
    }
    server.removeContext("/release/stable-1.36.txt");
    assertThat(chosenOn(0, 0)).isEqualTo("1.36.5");
  }

  @Test
  void aReleaseIsAsOldAsUpstreamsMarker() throws Exception {
    stable.set("v1.36.4");
    headers.put("Last-Modified", List.of("Fri, 01 Jan 2027 00:00:00 GMT"));
    assertThat(chosenOn(6, 7)).isEqualTo("1.36.3");
    assertThat(chosenOn(7, 7)).isEqualTo("1.36.4");
  }

  @Test
  void withoutADateTheFirstSightingCountsEvenAfterTheNextRelease() throws Exception {
    stable.set("v1.36.4");
    headers.put("Last-Modified", List.of("unknown"));
    assertThat(chosenOn(0, 40)).isEqualTo("1.36.3");
    stable.set("v1.36.5");
    assertThat(chosenOn(30, 40)).isEqualTo("1.36.3");
    assertThat(chosenOn(40, 40)).isEqualTo("1.36.4");
    assertThat(chosenOn(70, 40)).isEqualTo("1.36.5");
  }

  @Test
  void inAnAirGapTheBundleCountsAndAQuicklyReplacedReleaseIsSkipped() throws Exception {
    cacheBundle("1.36.4", 0);
    cacheBundle("1.36.5", 2);
    assertThat(chosenOn(8, 7)).isEqualTo("1.36.3");
    assertThat(chosenOn(9, 7)).isEqualTo("1.36.5");
  }
}
