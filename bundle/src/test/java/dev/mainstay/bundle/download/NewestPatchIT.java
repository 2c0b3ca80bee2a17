package dev.mainstay.bundle.download;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.mainstay.bundle.BundleCache;
import dev.mainstay.bundle.Upstream;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.UpstreamSpec;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NewestPatchIT {
  @Test
  void prefersTheMirrorToTheCacheAndStaysInItsMinorVersion(@TempDir Path cache) throws Exception {
    for (String version : List.of("1.36.5", "1.37.9")) {
      Files.createFile(
          Files.createDirectory(cache.resolve("v" + version + "-fetch-0123456789abcdef"))
              .resolve("manifest.json"));
    }
    AtomicReference<String> stable = new AtomicReference<>("");
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext(
        "/release/stable-1.36.txt",
        exchange -> {
          exchange.sendResponseHeaders(200, 0);
          exchange.getResponseBody().write((stable.get() + "\n").getBytes(StandardCharsets.UTF_8));
          exchange.close();
        });
    server.start();
    UpstreamSpec.Mirror mirror =
        new UpstreamSpec.Mirror(
            URI.create("http://127.0.0.1:" + server.getAddress().getPort()), Optional.empty());
    NewestPatch newest =
        new NewestPatch(
            Network.of(Map.of()),
            new Upstream(new UpstreamSpec(Map.of(), Map.of("dl.k8s.io", mirror)), Map.of()),
            new BundleCache(cache));
    KubernetesVersion current = new KubernetesVersion(1, 36, 3);
    try {
      for (var expected :
          Map.of("v1.36.4", "1.36.4", "v1.36.1", "1.36.3", "v1.37.8", "1.36.3", "<html>", "1.36.5")
              .entrySet()) {
        stable.set(expected.getKey());
        assertThat(newest.of(current)).hasToString(expected.getValue());
      }
      server.removeContext("/release/stable-1.36.txt");
      assertThat(newest.of(current)).hasToString("1.36.5");
    } finally {
      server.stop(0);
    }
  }
}
