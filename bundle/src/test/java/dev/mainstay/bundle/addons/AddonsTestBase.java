package dev.mainstay.bundle.addons;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.bundle.Artifact;
import dev.mainstay.bundle.ArtifactLock;
import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.BundleCache;
import dev.mainstay.bundle.BundleError;
import dev.mainstay.bundle.BundleException;
import dev.mainstay.bundle.Digests;
import dev.mainstay.bundle.Source;
import dev.mainstay.bundle.make.FakeUpstream;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.Message;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A local server for all upstream hosts, an empty cache and a cluster file for each test. */
abstract class AddonsTestBase {
  static final String PASSWORD = "s3cret \"pass\": $word";
  static final String BASIC =
      "Basic " + Base64.getEncoder().encodeToString(FakeUpstream.utf8("ci:" + PASSWORD));
  static final String LOGIN = "username: ci, password: {env: PASSWORD}";

  @TempDir private static Path shared;
  static KeyStore keys;

  @TempDir Path directory;
  final Map<String, String> environment = new HashMap<>(Map.of("PASSWORD", PASSWORD));
  final List<String> notes = new ArrayList<>();
  FakeUpstream server;
  BundleCache cache;

  @BeforeAll
  static void createCertificate() throws Exception {
    keys = FakeUpstream.certificate(shared);
  }

  @BeforeEach
  void start() throws Exception {
    server = new FakeUpstream(keys, KubernetesVersion.DEFAULT);
    cache = new BundleCache(directory.resolve("cache"));
  }

  @AfterEach
  void stop() {
    server.close();
  }

  /** As a new run of Mainstay would create it. */
  CachedAddons addons() {
    return new CachedAddons(
        store(), server.upstream("", Optional.empty(), environment), environment);
  }

  AddonStore store() {
    return new AddonStore(
        cache,
        ArtifactLock.beside(directory.resolve("cluster.yaml")),
        new AddonListener() {
          @Override
          public void note(Message message) {
            notes.add(message.toString());
          }

          @Override
          public void locked(ArtifactLock lock) {
            try {
              lock.save();
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          }
        },
        server::network);
  }

  /** Continues with an empty cache and the same lock file. */
  void switchMachine() throws IOException {
    cache = new BundleCache(Files.createTempDirectory(directory, "cache"));
  }

  Path lockFile() {
    return directory.resolve("cluster.yaml.lock");
  }

  /** The host and port of the server. */
  String registry() {
    return server.address("localhost").getAuthority();
  }

  ClusterSpec spec(String yaml) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("cluster.yaml"),
            "name: demo\nkubernetes: 1.36.8\nmasters: {m1: 192.0.2.11}\n" + yaml);
    ClusterFile.Decoded decoded = ClusterFile.read(file, directory);
    return decoded.spec().orElseThrow(() -> new AssertionError(decoded.toString()));
  }

  /** A Kubernetes bundle whose only artifact is the pause image. */
  Bundle bundle(Source source, Architecture architecture) throws IOException {
    Path folder = Files.createTempDirectory(directory, "bundle");
    Files.createFile(folder.resolve("pause.tar"));
    Files.writeString(
        folder.resolve("manifest.json"),
        """
        {"format": 3, "kubernetes": "v1.36.8", "arch": "%1$s", "source": "%2$s", "pins": "p", "artifacts": [
         {"name": "registry.k8s.io/pause", "version": "3", "arch": "%1$s", "kind": "image", "file": "pause.tar",
          "size": 0, "sha256": "%3$s", "destination": "", "roles": ["master"], "origin": ""}]}
        """
            .formatted(architecture, source.word(), Digests.of(new byte[0])));
    return Bundle.open(folder);
  }

  Bundle extend(String yaml) throws IOException, InterruptedException {
    return addons().extend(bundle(Source.FETCH, Architecture.AMD64), spec(yaml));
  }

  static List<String> references(Bundle bundle) {
    return bundle.addonArtifacts().stream().map(Artifact::reference).toList();
  }

  static void assertFails(ThrowingCallable call, BundleError code, String... texts) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            BundleException.class, e -> assertThat(e.code()).as(e.getMessage()).isEqualTo(code))
        .hasMessageContainingAll(texts);
  }

  static byte[] tar(Map<String, byte[]> files) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (TarArchiveOutputStream tar = new TarArchiveOutputStream(bytes)) {
      for (Map.Entry<String, byte[]> file : new TreeMap<>(files).entrySet()) {
        TarArchiveEntry entry = new TarArchiveEntry(file.getKey());
        entry.setSize(file.getValue().length);
        entry.setModTime(0L);
        tar.putArchiveEntry(entry);
        tar.write(file.getValue());
        tar.closeArchiveEntry();
      }
    }
    return bytes.toByteArray();
  }

  static byte[] gzip(byte[] content) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (GZIPOutputStream out = new GZIPOutputStream(bytes)) {
      out.write(content);
    }
    return bytes.toByteArray();
  }
}
