package dev.mainstay.bundle.make;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.bundle.Artifact;
import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.BundleException;
import dev.mainstay.bundle.Pins;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.Role;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Releases of Kubernetes, runc and containerd that Mainstay has no pin for. */
final class UnpinnedReleaseIT extends FetchTestBase {
  private static final Pins PATCH = Pins.of(new KubernetesVersion(1, 36, 77));
  private static final String LISTS_NEWER_IMAGES =
      """
      #!/bin/sh
      [ "$*" = "config images list --kubernetes-version v1.36.77" ] || exit 1
      echo 'W0101 a warning: https://example.com/docs:1' >&2
      for name in apiserver controller-manager scheduler proxy; do echo registry.k8s.io/kube-$name:v1.36.77; done
      echo registry.k8s.io/coredns/coredns:v1.14.9
      echo registry.k8s.io/pause:3.10.2
      echo registry.k8s.io/etcd:3.6.77-1
      """;

  private void publishKubeadm(Architecture architecture, String content) {
    server.publish("/v1.36.77/bin/linux/" + architecture + "/kubeadm", FakeUpstream.utf8(content));
  }

  @ParameterizedTest
  @EnumSource
  void takesTheImagesFromTheKubeadmOfThatRelease(Architecture architecture) throws IOException {
    server.release(PATCH.with("etcd", "3.6.77"), architecture.word());
    server.image("registry.k8s.io/coredns/coredns", "v1.14.9");
    server.image("registry.k8s.io/etcd", "3.6.77-1");
    publishKubeadm(Architecture.here(), LISTS_NEWER_IMAGES);

    Bundle bundle = fetch(PATCH, architecture);

    assertThat(bundle.verify()).isEmpty();
    assertThat(bundle.manifest().artifacts())
        .allMatch(artifact -> artifact.arch().equals(architecture.word()))
        .extracting(Artifact::reference)
        .contains(
            "kubelet:v1.36.77",
            "registry.k8s.io/kube-apiserver:v1.36.77",
            "registry.k8s.io/coredns/coredns:v1.14.9",
            "registry.k8s.io/etcd:3.6.77-1",
            "etcdctl:v3.6.77",
            "ghcr.io/flannel-io/flannel:v" + PATCH.module("flannel"));
    assertThat(bundle.artifactsFor(Role.WORKER))
        .extracting(Artifact::name)
        .doesNotContain("registry.k8s.io/etcd");
    assertThat(cache.find(PATCH.kubernetes(), architecture).map(Bundle::digest))
        .contains(bundle.digest());
  }

  @Test
  void usesThePinnedTagsIfKubeadmCannotRunButContainsThem() throws IOException {
    server.release(PATCH, "amd64");
    publishKubeadm(
        Architecture.AMD64, "#!/no/such/loader\n" + String.join("", PATCH.images().values()));

    assertThat(fetch(PATCH).manifest().artifacts())
        .extracting(Artifact::reference)
        .contains("registry.k8s.io/etcd:" + PATCH.image("etcd"));
    assertThat(notes).singleElement().asString().contains("kubeadm cannot run on this machine");
  }

  @Test
  void refusesToGuessIfKubeadmCannotRunAndHasOtherTags() throws IOException {
    server.release(PATCH, "amd64");
    publishKubeadm(
        Architecture.AMD64, "#!/no/such/loader\n" + PATCH.image("coredns") + PATCH.image("pause"));

    assertThatThrownBy(() -> fetch(PATCH))
        .hasMessageContaining("this release changed the image of etcd,")
        .hasMessageContaining("Fetch the bundle on Linux");
    assertThat(cache.list()).isEmpty();
  }

  @Test
  void saysAfterOneRequestThatAReleaseDoesNotExist() {
    assertThatThrownBy(() -> fetch(PATCH))
        .isExactlyInstanceOf(BundleException.class)
        .hasMessageStartingWith("Kubernetes 1.36.77: this release does not exist")
        .hasMessageContaining("https://kubernetes.io/releases/")
        .hasMessageContaining("the mirror set in `upstream.mirrors` for dl.k8s.io");
    assertThat(server.requests()).hasSize(1);
  }

  @Test
  void fetchesOverriddenVersionsIntoABundleOfTheirOwn() throws IOException {
    Map<String, String> versions = Map.of("runc", "1.9.9", "containerd", "2.9.9");
    server.release(PINS.overriding(versions), "amd64");

    Bundle bundle = fetch(PINS.overriding(versions));

    assertThat(bundle.manifest().artifacts())
        .extracting(Artifact::reference)
        .contains("runc:v1.9.9", "containerd:v2.9.9", "ctr:v2.9.9");
    assertThat(cache.find(PINS.kubernetes(), Architecture.AMD64, versions)).isPresent();
    assertThat(cache.find(PINS.kubernetes(), Architecture.AMD64)).isEmpty();
    assertThat(cache.list()).hasSize(1);
  }

  @Test
  void namesTheKeyOfAnOverrideThatDoesNotExist() {
    assertThatThrownBy(() -> fetch(PINS.overriding(Map.of("containerd", "2.9.9"))))
        .hasMessageStartingWith("containerd 2.9.9: this release does not exist")
        .hasMessageContaining("upstream.versions.containerd");
  }

  @Test
  void namesTheArchiveOfFlannelsPluginByTheFirstSixCharactersOfItsTag() {
    Pins next =
        new Pins(
            PINS.kubernetes(),
            PINS.modules(),
            PINS.images(),
            Map.of("cni-flannel", "1.10.0-flannel1"),
            Map.of(),
            Map.of());

    assertThat(new Releases(upstream, next, "amd64").archives())
        .extracting(release -> release.archive().getPath())
        .contains(
            "/flannel-io/cni-plugin/releases/download/v1.10.0-flannel1/"
                + "cni-plugin-flannel-linux-amd64-v1.10..tgz");
  }
}
