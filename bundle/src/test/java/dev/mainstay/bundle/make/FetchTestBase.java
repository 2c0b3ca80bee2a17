package dev.mainstay.bundle.make;

import dev.mainstay.bundle.ArtifactLock;
import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.BundleCache;
import dev.mainstay.bundle.BundleProgress;
import dev.mainstay.bundle.Pins;
import dev.mainstay.bundle.Upstream;
import dev.mainstay.bundle.download.Network;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.KubernetesVersion;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A fake upstream and an empty cache for each test, and a fetch without host tools. */
abstract class FetchTestBase {
  static final Pins PINS = Pins.of(KubernetesVersion.DEFAULT);
  static final String KUBEADM = "/v1.36.8/bin/linux/amd64/kubeadm";

  @TempDir private static Path shared;
  static KeyStore keys;

  @TempDir Path directory;
  final List<String> notes = new ArrayList<>();
  FakeUpstream server;
  BundleCache cache;
  Upstream upstream;
  Network network;
  ArtifactLock lock = ArtifactLock.none();

  @BeforeAll
  static void createCertificate() throws Exception {
    keys = FakeUpstream.certificate(shared);
  }

  @BeforeEach
  void start() throws Exception {
    server = new FakeUpstream(keys, PINS.kubernetes());
    cache = new BundleCache(directory.resolve("cache"));
    upstream = server.upstream();
    network = server.network();
  }

  @AfterEach
  void stop() {
    server.close();
  }

  Bundle fetch(Pins pins) {
    return fetch(pins, Architecture.AMD64);
  }

  Bundle fetch(Pins pins, Architecture architecture) {
    return new BundleFetch(cache, upstream, network, (_, _, _, _) -> {})
        .run(
            pins,
            architecture,
            lock,
            new BundleProgress() {
              @Override
              public void part(String part, long done, long total, Duration elapsed) {}

              @Override
              public void note(String text) {
                notes.add(text);
              }
            });
  }
}
