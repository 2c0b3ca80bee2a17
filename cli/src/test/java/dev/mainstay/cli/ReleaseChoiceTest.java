package dev.mainstay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.KubernetesVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which Kubernetes release the commands choose and accept. */
final class ReleaseChoiceTest {
  @TempDir private Path home = Path.of("");

  private String clusterFile(String more) throws IOException {
    return Files.writeString(
            home.resolve("prod.yaml"),
            "name: prod\n"
                + "kubernetes: 1.36.77\n"
                + "masters: {m1: 192.0.2.11}\n"
                + "workers: {w1: 192.0.2.21}\n"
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

  @Test
  void exportUsesAnEarlierBundleOfTheFilesVersionAndWritesTheLockFile() throws IOException {
    String empty = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855";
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
            .formatted(artifact.formatted("host-tools", empty), artifact.formatted("ctr", empty)));
    String[] export = {"bundle", "export", home + "/out", "--arch", "amd64", "-f", clusterFile("")};
    Path lock = home.resolve("prod.yaml.lock");

    assertThat(Captured.in(home).run(export)).isZero();
    assertThat(lock).content().contains("ctr v1 amd64", empty).doesNotContain("host-tools");

    Files.writeString(lock, Files.readString(lock).replace(empty, "0".repeat(64)));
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
