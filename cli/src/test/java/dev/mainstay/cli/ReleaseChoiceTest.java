package dev.mainstay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.Digests;
import dev.mainstay.bundle.image.Layer;
import dev.mainstay.bundle.image.OciArchive;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.KubernetesVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Which Kubernetes release the commands choose and accept. */
final class ReleaseChoiceTest {
  private static final String EMPTY = Digests.of(new byte[0]);

  @TempDir private Path home = Path.of("");

  private String clusterFile(String more) throws IOException {
    return Files.writeString(
            home.resolve("prod.yaml"),
            "name: prod\n"
                + "kubernetes: 1.36.77\n"
                + "masters: {m1: 192.0.2.11}\n"
                + "workers: {w1: 192.0.2.21}\n"
                + "failover: {fast: false}\n"
                + "network: {encrypt: false, policies: false}\n"
                + more)
        .toString();
  }

  @Test
  void initWritesTheNewestPinnedPatchRelease() {
    Path file = home.resolve("cluster.yaml");
    assertThat(Captured.in(home).run("init", "-f", file.toString())).isZero();

    assertThat(ClusterFile.read(file, home).spec().orElseThrow().kubernetes())
        .isEqualTo(
            Bundle.versions().stream()
                .filter(version -> version.minor() == KubernetesVersion.DEFAULT.minor())
                .toList()
                .getLast());
  }

  @Test
  void checkAcceptsAPatchReleaseWithoutAPin() throws IOException {
    Captured captured = Captured.in(home);

    assertThat(captured.run("check", "--file-only", "-f", clusterFile(""))).isZero();
    assertThat(captured.out()).doesNotContain("warning");
  }

  private void cacheBundle() throws IOException {
    String artifact =
        """
        {"name": "%s", "version": "v1", "arch": "amd64", "kind": "binary", "file": "f", "size": 0,
         "sha256": "%s", "destination": "/f", "roles": ["master"], "origin": ""}
        """;
    Path bundle =
        Files.createDirectories(
            home.resolve("cache/mainstay/bundles/v1.36.77-fetch-0123456789abcdef"));
    Files.createFile(bundle.resolve("f"));
    Files.writeString(
        bundle.resolve("manifest.json"),
        """
        {"format": 3, "kubernetes": "v1.36.77", "arch": "amd64", "source": "fetch", "pins": "x",
         "artifacts": [%s, %s]}
        """
            .formatted(artifact.formatted("host-tools", EMPTY), artifact.formatted("ctr", EMPTY)));
  }

  @Test
  void theBundleCommandsCoverTheImagesOfAddons() throws IOException {
    cacheBundle();
    OciArchive.write(
        home.resolve("app.tar"),
        "example.com/app",
        "1",
        "amd64",
        new OciArchive.Start(List.of("/app"), List.of(), "/"),
        List.of(new Layer()),
        home,
        false);
    String file = clusterFile("addons: {app: {images: [./app.tar]}}");

    assertThat(
            Captured.in(home).run("bundle", "export", home + "/out", "--arch", "amd64", "-f", file))
        .isZero();
    assertThat(home.resolve("out").resolve(Digests.of(home.resolve("app.tar")) + ".gz")).exists();

    Captured listed = Captured.in(home);
    assertThat(listed.run("bundle", "list", "--addons", "-o", "json")).isZero();
    JsonNode entry = JsonMapper.shared().readTree(listed.out()).get(0);
    assertThat(entry.at("/images/0").asString()).isEqualTo("example.com/app:1");

    assertThat(Captured.in(home).run("bundle", "verify")).isZero();
    Files.delete(Path.of(entry.path("directory").asString(), "0-app.tar"));
    Captured damaged = Captured.in(home);
    assertThat(damaged.run("bundle", "verify")).isEqualTo(1);
    assertThat(damaged.out())
        .contains(
            "the file is missing", "Verified 1 bundle and 1 add-on file, and found 1 problem.");
  }

  @Test
  void exportUsesAnEarlierBundleOfTheFilesVersionAndWritesTheLockFile() throws IOException {
    cacheBundle();
    String[] export = {"bundle", "export", home + "/out", "--arch", "amd64", "-f", clusterFile("")};
    Path lock = home.resolve("prod.yaml.lock");

    assertThat(Captured.in(home).run(export)).isZero();
    assertThat(lock).content().contains("ctr v1 amd64", EMPTY).doesNotContain("host-tools");

    Files.writeString(lock, Files.readString(lock).replace(EMPTY, "0".repeat(64)));
    Captured refused = Captured.in(home);
    assertThat(refused.run(export)).isEqualTo(1);
    assertThat(refused.err()).contains("but the lock file recorded");
  }

  @Test
  void fetchReportsAMissingMirrorPasswordAsAnInvalidFile() throws IOException {
    String file =
        clusterFile(
            "upstream: {mirrors: {dl.k8s.io: {url: 'https://127.0.0.1:1', username: ci, password:"
                + " {env: UNSET}}}}");
    Captured captured = Captured.in(home);

    assertThat(captured.run("bundle", "fetch", "-f", file)).isEqualTo(3);
    assertThat(captured.err()).contains("the environment variable UNSET is not set");
  }
}
