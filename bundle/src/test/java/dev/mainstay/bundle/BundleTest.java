package dev.mainstay.bundle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.Problem;
import dev.mainstay.model.Role;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BundleTest {
  private static final Set<Role> ALL = EnumSet.allOf(Role.class);

  @TempDir private Path directory;

  @Test
  void isGoodWhenEachFileIsAsTheManifestSays() throws IOException {
    assertThat(bundle(binary("kubelet", ALL)).verify()).isEmpty();
  }

  @Test
  void tellsOfAllThatIsWrong() throws IOException {
    Bundle bundle =
        bundle(
            binary("changed", ALL), binary("longer", ALL), binary("lost", ALL), binary("x", ALL));
    Files.writeString(directory.resolve("bin/changed"), "Changed");
    Files.writeString(directory.resolve("bin/longer"), "longer!");
    Files.delete(directory.resolve("bin/lost"));

    assertThat(bundle.verify())
        .extracting(Problem::what)
        .satisfiesExactly(
            what -> assertThat(what).startsWith("the file has the SHA-256 digest "),
            what ->
                assertThat(what).isEqualTo("the file has 7 bytes, but the manifest specifies 6"),
            what -> assertThat(what).isEqualTo("the file is missing"));
    assertThat(bundle.verify()).allMatch(Problem::isError);
  }

  @Test
  void aMirrorGetsEachArtifactByItsDigestAndNoneThatIsDamaged() throws IOException {
    Artifact kubelet = binary("kubelet", ALL);
    Bundle bundle = bundle(kubelet);
    Path mirror = directory.resolve("www/k8s");
    Path file = mirror.resolve(kubelet.sha256() + ".gz");
    assertThat(ArtifactMirror.export(bundle, mirror)).isEqualTo(Files.size(file));
    Files.writeString(bundle.path(kubelet), "Kubelet");
    assertThatThrownBy(() -> ArtifactMirror.export(bundle, mirror))
        .hasMessageContaining("the file has the SHA-256 digest");
    try (InputStream in = new GZIPInputStream(Files.newInputStream(file))) {
      assertThat(in).hasContent("kubelet");
    }
  }

  @Test
  void readsAProgramOutOfAnImage() throws IOException {
    Artifact image = binary("etcd.tar", ALL);
    Files.writeString(directory.resolve("bin/etcd.tar"), "beforeetcdctlafter");
    Artifact program =
        new Artifact(
            "etcdctl",
            "1",
            "amd64",
            Digests.of("etcdctl".getBytes(StandardCharsets.UTF_8)),
            7,
            "a test",
            Kind.BINARY,
            image.file(),
            6,
            "/usr/local/bin/etcdctl",
            ALL);
    Bundle bundle = bundle(program);

    assertThat(bundle.verify()).isEmpty();
    try (InputStream in = bundle.read(program)) {
      assertThat(in).hasContent("etcdctl");
    }
    try (InputStream in =
        new GZIPInputStream(Files.newInputStream(bundle.compressed(program).orElseThrow()))) {
      assertThat(in).hasContent("etcdctl");
    }

    Files.writeString(directory.resolve("bin/etcd.tar"), "beforeetc");
    assertThat(bundle.verify())
        .extracting(Problem::what)
        .containsExactly("the file has 3 bytes, but the manifest specifies 7");
  }

  @Test
  void givesEachRoleItsOwn() throws IOException {
    Bundle bundle = bundle(binary("kubelet", ALL), binary("etcdctl", EnumSet.of(Role.MASTER)));

    assertThat(bundle.artifactsFor(Role.MASTER))
        .extracting(Artifact::file)
        .containsExactly("bin/etcdctl", "bin/kubelet");
    assertThat(bundle.artifactsFor(Role.WORKER))
        .extracting(Artifact::file)
        .containsExactly("bin/kubelet");
  }

  @Test
  void isReadInTheFormOfTheFirstRelease() throws IOException {
    Files.writeString(
        directory.resolve("manifest.json"),
        """
        {"format": 1, "kubernetes": "v1.36.3", "arch": "amd64", "source": "build", "pins": "p",
         "artifacts": [{"name": "socat", "version": "1.7.4", "arch": "amd64", "kind": "package",
           "file": "packages/debian-12/socat.deb", "sha256": "%s", "size": 3, "destination": "",
           "roles": ["master", "worker"], "distribution": "debian-12", "origin": "Debian bookworm"}]}
        """
            .formatted("a".repeat(64)));

    assertThat(Bundle.open(directory).manifest().artifacts())
        .extracting(Artifact::kind)
        .containsExactly(Kind.PACKAGE);
  }

  @Test
  void isReadAsItWasWritten() throws IOException {
    Manifest manifest = manifest(binary("kubelet", ALL), binary("etcdctl", ALL));

    byte[] bytes = ManifestJson.write(manifest);

    assertThat(ManifestJson.read(bytes, "manifest.json")).isEqualTo(manifest);
  }

  @Test
  void hasADigestOverEachFile() throws IOException {
    Bundle bundle = bundle(binary("kubelet", ALL));
    String digest = bundle.digest();

    assertThat(Bundle.open(directory).digest()).isEqualTo(digest).matches("[0-9a-f]{64}");
    assertThat(bundle(binary("kubectl", ALL)).digest()).isNotEqualTo(digest);
  }

  @Test
  void saysWhereABundleIsMissed() {
    assertThatThrownBy(() -> Bundle.open(directory))
        .isInstanceOf(BundleException.class)
        .hasMessageContaining(directory + ": this directory is not a bundle")
        .hasMessageContaining("mainstay bundle build");
  }

  @Test
  void refusesWhatIsNoManifest() throws IOException {
    for (String text :
        List.of("{", "[]", "{\"format\":2}", "{\"format\":1,\"kubernetes\":\"x\"}")) {
      Files.writeString(directory.resolve("manifest.json"), text);
      assertThatThrownBy(() -> Bundle.open(directory))
          .as(text)
          .isInstanceOf(BundleException.class)
          .hasMessageStartingWith(directory.resolve("manifest.json") + ": ");
    }
  }

  @Test
  void refusesPathsThatLeadOutOfIt() throws IOException {
    String good =
        new String(ManifestJson.write(manifest(binary("kubelet", ALL))), StandardCharsets.UTF_8);
    Files.writeString(
        directory.resolve("manifest.json"), good.replace("bin/kubelet", "../kubelet"));

    assertThatThrownBy(() -> Bundle.open(directory))
        .isInstanceOf(BundleException.class)
        .hasMessageContaining("has a path outside the bundle: ../kubelet");
  }

  private Bundle bundle(Artifact... artifacts) throws IOException {
    Files.write(directory.resolve("manifest.json"), ManifestJson.write(manifest(artifacts)));
    return Bundle.open(directory);
  }

  private static Manifest manifest(Artifact... artifacts) {
    return new Manifest(
        KubernetesVersion.DEFAULT, "amd64", Source.BUILD, "0123456789abcdef", List.of(artifacts));
  }

  private Artifact binary(String name, Set<Role> roles) throws IOException {
    Path file = directory.resolve("bin").resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, name);
    return new Artifact(
        name,
        "1",
        "amd64",
        Digests.of(file),
        Files.size(file),
        "a test",
        Kind.BINARY,
        "bin/" + name,
        0,
        "/usr/local/bin/" + name,
        roles);
  }
}
