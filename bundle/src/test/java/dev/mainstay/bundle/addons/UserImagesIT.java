package dev.mainstay.bundle.addons;

import static dev.mainstay.bundle.make.FakeUpstream.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.bundle.Artifact;
import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.BundleError;
import dev.mainstay.bundle.Digests;
import dev.mainstay.bundle.Source;
import dev.mainstay.bundle.image.ImageArchive;
import dev.mainstay.bundle.make.FakeUpstream;
import dev.mainstay.model.Architecture;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

/** The images that add-ons list. */
final class UserImagesIT extends AddonsTestBase {
  private Bundle deliver(String images) throws IOException, InterruptedException {
    return extend("addons: {app: {images: [" + images + "]}}");
  }

  private static Path first(Bundle bundle) {
    return bundle.path(bundle.addonArtifacts().getFirst());
  }

  /** The names under which containerd imports the first artifact. */
  private List<String> importedNames(Bundle bundle) throws IOException {
    return ImageArchive.read(first(bundle), Files.createTempDirectory(directory, "")).stream()
        .map(image -> image.name().toString())
        .toList();
  }

  /** An archive in the format of Docker before version 25. */
  private static byte[] saved(String arch, String content, String... tags) throws IOException {
    return tar(
        Map.of(
            "manifest.json",
            utf8(
                "[{\"Config\":\"c.json\",\"Layers\":[\"1/layer.tar\"],\"RepoTags\":%s}]"
                    .formatted(JsonMapper.shared().writeValueAsString(tags))),
            "c.json",
            utf8("{\"os\":\"linux\",\"architecture\":\"" + arch + "\"}"),
            "1/layer.tar",
            tar(Map.of("file", utf8(content)))));
  }

  private String archive(String name, byte[] content) throws IOException {
    Files.write(directory.resolve(name), content);
    return "./" + name;
  }

  @Test
  void aShortNameIsPulledFromTheMirrorOfDockerHub() throws Exception {
    server.image("docker.io/library/nginx", "1.29");

    Bundle bundle = deliver("'nginx:1.29', 'docker.io/library/nginx:1.29'");

    assertThat(references(bundle)).containsExactly("docker.io/library/nginx:1.29");
    assertThat(importedNames(bundle)).containsExactly("docker.io/library/nginx:1.29");
  }

  @Test
  void anImageWithADigestGetsTheNamesThatPodsUse() throws Exception {
    server.image("docker.io/library/nginx", "1.29");
    byte[] index = server.content("/v2/library/nginx/manifests/1.29");
    String digest = "sha256:" + Digests.of(index);
    server.replace("/v2/library/nginx/manifests/" + digest, index);
    server.image("docker.io/library/nginx", "1.29", "rebuilt");

    Bundle bundle = deliver("'nginx:1.29@" + digest + "'");

    assertThat(references(bundle)).containsExactly("docker.io/library/nginx@" + digest);
    assertThat(importedNames(bundle))
        .containsExactly("docker.io/library/nginx@" + digest, "docker.io/library/nginx:1.29");
    assertThat(first(bundle)).content(StandardCharsets.ISO_8859_1).doesNotContain("rebuilt");
  }

  @Test
  void aRegistryCannotReplaceAnImageThatHasADigest() {
    String digest = "sha256:" + "1".repeat(64);
    server.replace("/v2/library/nginx/manifests/" + digest, utf8("{}"));

    assertFails(
        () -> deliver("'nginx@" + digest + "'"), BundleError.DOWNLOAD_CHECKSUM_MISMATCH, digest);
  }

  @Test
  void anotherMachineGetsTheLockedImageAfterItsTagHasMoved() throws Exception {
    server.image("docker.io/library/nginx", "1.29");
    String before = deliver("'nginx:1.29'").digest();
    server.image("docker.io/library/nginx", "1.29", "rebuilt");
    switchMachine();

    assertThat(deliver("'nginx:1.29'").digest()).isEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aPrivateRegistryNeedsThePassword(boolean usesTokens) throws Exception {
    String name = registry() + "/team/app";
    String entry = "{image: '%s:1', %s}".formatted(name, LOGIN);
    server.image(name, "1");
    server.protect("", BASIC);
    if (!usesTokens) {
      server.withoutTokens();
    }

    environment.put("PASSWORD", "wrong");
    assertFails(() -> deliver(entry), BundleError.DOWNLOAD_DENIED, "password in addons.app.images");
    environment.put("PASSWORD", PASSWORD);
    assertThat(references(deliver(entry))).containsExactly(name + ":1");
    environment.clear();
    assertThat(references(deliver(entry))).as("cached").containsExactly(name + ":1");
  }

  @Test
  void anUnknownTagNamesTheAddon() {
    assertFails(
        () -> deliver("'" + registry() + "/app:9'"),
        BundleError.DOWNLOAD_NOT_FOUND,
        "name and tag in addons.app.images");
  }

  @Test
  void anImageWithoutAnIndexMustMatchTheHosts() throws Exception {
    server.image("docker.io/library/app", "1");
    String digest =
        JsonMapper.shared()
            .readTree(server.content("/v2/library/app/manifests/1"))
            .at("/manifests/1/digest")
            .asString();

    assertFails(
        () ->
            addons()
                .extend(
                    bundle(Source.FETCH, Architecture.ARM64),
                    spec("addons: {app: {images: ['app@" + digest + "']}}")),
        BundleError.IMAGE_PLATFORM_MISSING,
        "not available for linux/arm64, only for linux/amd64");
  }

  @Test
  void aCompressedDockerArchiveMayHaveSeveralNames() throws Exception {
    Bundle bundle =
        deliver(archive("app.tar.gz", gzip(saved("amd64", "one", "app:1", "example.com/app:2"))));

    assertThat(references(bundle)).containsExactly("docker.io/library/app:1", "example.com/app:2");
    assertThat(importedNames(bundle)).containsExactly("docker.io/library/app:1");
    assertThat(lockFile()).doesNotExist();
  }

  @Test
  void anOciArchiveIsDeliveredUnchangedAndCheckedForDamage() throws Exception {
    byte[] oci =
        Files.readAllBytes(first(deliver(archive("app.tar", saved("amd64", "payload", "app:1")))));
    assertThat(first(deliver(archive("oci.tar", oci)))).hasBinaryContent(oci);

    byte[] damaged =
        new String(oci, StandardCharsets.ISO_8859_1)
            .replace("payload", "PAYLOAD")
            .getBytes(StandardCharsets.ISO_8859_1);
    assertFails(
        () -> deliver(archive("damaged.tar", damaged)),
        BundleError.IMAGE_ARCHIVE_INVALID,
        "does not match its digest");
    assertFails(
        () -> deliver(archive("short.tar", Arrays.copyOf(oci, oci.length / 2))),
        BundleError.IMAGE_ARCHIVE_INVALID,
        "short.tar");
  }

  @Test
  void anArchiveIsReadAgainOnlyAfterItHasChanged() throws Exception {
    String entry = archive("app.tar", saved("amd64", "one", "app:1"));
    Path file = directory.resolve("app.tar");
    FileTime time = Files.getLastModifiedTime(file);
    Bundle before = deliver(entry);

    archive("app.tar", saved("amd64", "two", "app:1"));
    Files.setLastModifiedTime(file, time);
    assertThat(deliver(entry).digest()).isEqualTo(before.digest());

    Files.setLastModifiedTime(file, FileTime.from(time.toInstant().plusSeconds(1)));
    assertThat(deliver(entry).digest()).isNotEqualTo(before.digest());
    assertThat(first(before)).doesNotExist();
  }

  @Test
  void eachArchitectureMayHaveItsOwnArchive() throws Exception {
    Bundle mixed =
        bundle(Source.FETCH, Architecture.AMD64).with(bundle(Source.FETCH, Architecture.ARM64));
    String amd = archive("amd.tar", saved("amd64", "one", "app:1"));
    String arm = archive("arm.tar", saved("arm64", "one", "app:1"));

    assertFails(
        () -> deliver(arm),
        BundleError.IMAGE_PLATFORM_MISSING,
        "app:1 for linux/arm64, but the hosts need linux/amd64");
    Bundle bundle =
        addons().extend(mixed, spec("addons: {app: {images: [%s, %s]}}".formatted(amd, arm)));
    assertThat(bundle.on("aarch64").addonArtifacts())
        .extracting(Artifact::arch)
        .containsExactly("arm64");
    assertThat(bundle.on("x86_64").addonArtifacts())
        .extracting(Artifact::arch)
        .containsExactly("amd64");
  }

  @Test
  void unusableArchivesAreExplained() {
    assertFails(
        () -> deliver(archive("a.tar", saved("amd64", "x"))),
        BundleError.IMAGE_ARCHIVE_INVALID,
        "has no name");
    assertFails(
        () -> deliver(archive("b.tar", tar(Map.of("bin/sh", utf8("x"))))),
        BundleError.IMAGE_ARCHIVE_INVALID,
        "contains no image");
    assertFails(
        () -> deliver(archive("c.tar", FakeUpstream.program("text"))),
        BundleError.IMAGE_ARCHIVE_INVALID,
        "cannot read the file as a tar archive");
    assertFails(
        () -> deliver(archive("d.tar", saved("amd64", "x", "app:1 $(id)"))),
        BundleError.IMAGE_ARCHIVE_INVALID,
        "is not valid");
    assertFails(
        () -> deliver(archive("e.tar", saved("s390x", "x", "app:1"))),
        BundleError.IMAGE_PLATFORM_MISSING,
        "linux/s390x");
  }

  @Test
  void twoImagesCannotShareAName() {
    assertFails(
        () ->
            deliver(
                archive("a.tar", saved("amd64", "one", "app:1"))
                    + ", "
                    + archive("b.tar", saved("amd64", "two", "app:1"))),
        BundleError.IMAGE_NAME_CONFLICT,
        "docker.io/library/app:1");
    assertFails(
        () -> deliver(archive("c.tar", saved("amd64", "x", "registry.k8s.io/pause:3"))),
        BundleError.IMAGE_NAME_CONFLICT,
        "Kubernetes bundle");
  }
}
