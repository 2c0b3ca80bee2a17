package dev.mainstay.bundle.addons;

import static dev.mainstay.bundle.make.FakeUpstream.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.bundle.AddonCache;
import dev.mainstay.bundle.ArtifactLock;
import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.BundleCache;
import dev.mainstay.bundle.BundleError;
import dev.mainstay.bundle.Command;
import dev.mainstay.bundle.Digests;
import dev.mainstay.bundle.Source;
import dev.mainstay.model.AddonSource;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.SecretSource;
import dev.mainstay.model.UpstreamSpec;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Charts and manifests on servers, with the real Helm. The first run compiles Helm. */
final class RemoteChartsE2E extends AddonsTestBase {
  private static final String KEY = "addons.web";

  @TempDir private static Path helmCache;

  private Path ca;
  private byte[] archive;

  @BeforeEach
  void publish() throws Exception {
    environment.putAll(System.getenv());
    BundleCache built = new BundleCache(helmCache);
    new CachedAddons(
            new AddonStore(built, ArtifactLock.none(), AddonListener.NONE, server::network),
            server.upstream(),
            environment)
        .prepare(Pack.HELM, Architecture.here(), Source.BUILD);
    shareHelm();
    ca =
        Files.writeString(
            directory.resolve("ca.pem"),
            "-----BEGIN CERTIFICATE-----\n%s\n-----END CERTIFICATE-----\n"
                .formatted(
                    Base64.getMimeEncoder()
                        .encodeToString(keys.getCertificate("server").getEncoded())));
    publish("first");
    server.protect("", BASIC);
  }

  private void shareHelm() throws IOException {
    try (Stream<Path> files = Files.walk(helmCache)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Path link = cache.directory().resolve(helmCache.relativize(file));
        Files.createDirectories(link.getParent());
        Files.createLink(link, file);
      }
    }
  }

  private void publish(String description) throws IOException {
    archive =
        gzip(
            tar(
                Map.of(
                    "web/Chart.yaml",
                    utf8(
                        "apiVersion: v2\nname: web\nversion: 1.2.3\ndescription: "
                            + description))));
    server.chart("charts/web", "1.2.3", archive);
    server.replace("/repo/web-1.2.3.tgz", archive);
    server.replace(
        "/repo/index.yaml",
        utf8(
            "apiVersion: v1\n"
                + "entries: {web: [{apiVersion: v2, name: web, version: 1.2.3, urls:"
                + " [web-1.2.3.tgz]}]}"));
  }

  private AddonSource.RemoteChart chart(
      boolean isOci, String name, String version, Optional<Path> trusted) {
    return new AddonSource.RemoteChart(
        isOci ? "oci://" + registry() + "/charts/" + name : name,
        isOci ? Optional.empty() : Optional.of(server.address("localhost").resolve("/repo")),
        version,
        Optional.of(new UpstreamSpec.Login("ci", new SecretSource.FromEnvironment("PASSWORD"))),
        trusted);
  }

  private Path pull(boolean isOci, String name, String version) {
    return addons().chart(KEY, chart(isOci, name, version, Optional.of(ca)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aPrivateChartIsPulledOnceAndLocked(boolean isOci) throws Exception {
    assertThat(pull(isOci, "web", "1.2.3")).hasBinaryContent(archive);
    int requests = server.requests().size();
    assertThat(pull(isOci, "web", "1.2.3")).hasBinaryContent(archive);

    assertThat(server.requests()).hasSize(requests);
    assertThat(lockFile()).content().contains("/web 1.2.3", Digests.of(archive));
    try (Stream<Path> files = Files.walk(directory)) {
      assertThat(files.filter(file -> Files.isRegularFile(file) && !file.endsWith("helm")))
          .allSatisfy(file ->
              assertThat(file)
                  .content(StandardCharsets.ISO_8859_1)
                  .doesNotContain("s3cret", BASIC.substring(6)));
    }

    switchMachine();
    shareHelm();
    publish("replaced");
    assertFails(
        () -> pull(isOci, "web", "1.2.3"), BundleError.LOCKED_DIGEST_MISMATCH, "/web 1.2.3");
  }

  @Test
  void aRegistryMayUseBasicAuthentication() {
    server.withoutTokens();

    assertThat(pull(true, "web", "1.2.3")).hasBinaryContent(archive);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void eachFailureHasItsOwnAdvice(boolean isOci) {
    assertFails(
        () -> pull(isOci, "wbe", "1.2.3"), BundleError.DOWNLOAD_NOT_FOUND, KEY, "wbe 1.2.3");
    assertFails(
        () -> pull(isOci, "web", "9.9.9"), BundleError.DOWNLOAD_NOT_FOUND, KEY, "web 9.9.9");
    assertFails(
        () -> addons().chart(KEY, chart(isOci, "web", "1.2.3", Optional.empty())),
        BundleError.DOWNLOAD_TLS_FAILED,
        "`ca`");
    environment.put("PASSWORD", "wrong");
    assertFails(
        () -> pull(isOci, "web", "1.2.3"), BundleError.DOWNLOAD_DENIED, "401", "`password`");
    server.close();
    assertFails(
        () -> pull(isOci, "web", "1.2.3"), BundleError.DOWNLOAD_FAILED, "connection refused");
  }

  @Test
  void manifestsMustHaveTheirDigest() {
    byte[] content = utf8("kind: ConfigMap");
    server.replace("/storage/app.yaml", content);
    URI url = server.address("127.0.0.1").resolve("/storage/app.yaml?token=hidden");

    assertFails(
        () -> addons().manifests(KEY, new AddonSource.RemoteManifests(url, "0".repeat(64))),
        BundleError.DOWNLOAD_CHECKSUM_MISMATCH,
        KEY,
        Digests.of(content),
        "the cluster file specifies");
    AddonSource.RemoteManifests manifests =
        new AddonSource.RemoteManifests(url, Digests.of(content));
    assertThat(addons().manifests(KEY, manifests)).hasBinaryContent(content);
    server.remove("/storage/app.yaml");
    assertThat(addons().manifests(KEY, manifests)).hasBinaryContent(content);
    assertThat(new AddonCache(cache).list().toString()).doesNotContain("hidden");
  }

  @Test
  void aBuiltBundleGetsPacksFromSourceIfUpstreamHasNone() throws Exception {
    Bundle bundle =
        addons()
            .extend(bundle(Source.BUILD, Architecture.here()), spec("network: {plugin: cilium}"));
    Path cilium = addons().contents(Pack.CILIUM, Architecture.here()).chart().orElseThrow();

    assertThat(notes).anyMatch(note -> note.contains("Building the add-ons from source"));
    assertThat(helm(bundle, "version", "--short")).containsExactly("v4.3.3");
    assertThat(helm(bundle, "template", cilium.toString()))
        .anyMatch(line -> line.contains("quay.io/cilium/cilium:v1.20.5"));
  }

  private List<String> helm(Bundle bundle, String... arguments)
      throws IOException, InterruptedException {
    String helm = bundle.path(bundle.addonArtifacts().getFirst()).toString();
    return new Command(
            Stream.concat(Stream.of(helm), Stream.of(arguments)).toList(),
            directory,
            Map.of("HOME", directory.toString()))
        .lines("");
  }
}
