package dev.mainstay.bundle.addons;

import static dev.mainstay.bundle.make.FakeUpstream.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.bundle.AddonCache;
import dev.mainstay.bundle.Artifact;
import dev.mainstay.bundle.ArtifactMirror;
import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.BundleError;
import dev.mainstay.bundle.Source;
import dev.mainstay.bundle.make.FakeUpstream;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.Role;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Packs that are downloaded from upstream's releases. */
final class PackFetchIT extends AddonsTestBase {
  private static final String ALL =
      """
      network: {policies: true}
      addons:
        metrics-server:
        local-storage:
        load-balancer: {addresses: [192.0.2.200-192.0.2.210]}
        ingress:
      """;

  private static byte[] crd(String name) {
    return utf8(
        "---\n"
            + "apiVersion: apiextensions.k8s.io/v1\n"
            + "kind: CustomResourceDefinition\n"
            + "metadata:\n"
            + "  name: "
            + name
            + "\n");
  }

  @BeforeEach
  void publish() throws IOException {
    for (PackImage image : PackImage.values()) {
      server.image(image.released().repository(), image.released().version());
    }
    for (String binary :
        List.of(
            "linux-amd64/helm",
            "linux-arm64/helm",
            "darwin-arm64/helm",
            "windows-amd64/helm.exe")) {
      server.publish(
          "/helm-v4.3.3-" + binary.replaceFirst("/.*", ".tar.gz"),
          FakeUpstream.archive(Map.of(binary, binary)));
    }
    for (String name : PackFetch.METALLB_CRDS) {
      server.publish(
          "/metallb/metallb/v0.16.2/config/crd/bases/metallb.io_" + name + ".yaml", crd(name));
    }
    server.publish("/traefik/traefik/v3.7.13/" + PackSources.TRAEFIK_CRDS, crd("middlewares"));
    server.publish(
        "/kubernetes-sigs/gateway-api/releases/download/v1.6.1/standard-install.yaml",
        utf8(
            "# A comment\n---\nkind: ValidatingAdmissionPolicy\n"
                + new String(crd("gateways"), StandardCharsets.UTF_8)));
  }

  @Test
  void aClusterWithoutAddonsNeedsNothing() throws Exception {
    Bundle bundle = bundle(Source.FETCH, Architecture.AMD64);

    assertThat(addons().extend(bundle, spec(""))).isSameAs(bundle);
    assertThat(server.requests()).isEmpty();
    assertThat(cache.directory()).doesNotExist();
  }

  @Test
  void eachArchitectureGetsHelmAndTheImages() throws Exception {
    Bundle plain =
        bundle(Source.FETCH, Architecture.AMD64).with(bundle(Source.FETCH, Architecture.ARM64));

    Bundle bundle = addons().extend(plain, spec(ALL));

    for (String arch : List.of("amd64", "arm64")) {
      Bundle one = bundle.on(arch);
      assertThat(one.addonArtifacts())
          .hasSize(8)
          .allMatch(artifact -> artifact.arch().equals(arch));
      Artifact helm = one.addonArtifacts().getFirst();
      assertThat(helm.destination()).isEqualTo("/usr/local/lib/mainstay/helm");
      assertThat(helm.roles()).containsExactly(Role.MASTER);
      assertThat(bundle.path(helm))
          .hasBinaryContent(FakeUpstream.program("linux-" + arch + "/helm"));
      assertThat(one.verify()).isEmpty();
    }
    assertThat(bundle.image("kube-router"))
        .contains("docker.io/cloudnativelabs/kube-router:v2.11.1");
    assertThat(bundle.image("router")).isEmpty();
    assertThat(bundle.digest()).isNotEqualTo(plain.digest());
  }

  @Test
  void aPreparedCacheNeedsNoNetwork() throws Exception {
    addons().prepare(spec(ALL), Architecture.AMD64, Source.FETCH);
    int requests = server.requests().size();

    assertThat(extend(ALL).digest()).isEqualTo(extend(ALL).digest());
    AddonSupply.PackContents ingress = addons().contents(Pack.INGRESS, Architecture.AMD64);
    assertThat(addons().helm()).isExecutable();

    assertThat(server.requests()).hasSize(requests);
    assertThat(ingress.images()).isEqualTo(Map.of("traefik", "docker.io/library/traefik:v3.7.13"));
    assertThat(ingress.crds().orElseThrow())
        .content()
        .contains("name: gateways", "name: middlewares")
        .doesNotContain("Policy", "comment");
  }

  @Test
  void theExportContainsTheArtifactsOfAddons() throws Exception {
    Bundle bundle = extend(ALL);
    Path mirror = directory.resolve("mirror");

    ArtifactMirror.export(bundle, mirror);

    assertThat(bundle.addonArtifacts())
        .isNotEmpty()
        .allMatch(artifact -> Files.exists(mirror.resolve(ArtifactMirror.fileName(artifact))));
  }

  @Test
  void otherControlMachinesGetTheirOwnHelm() {
    Packs packs = new Packs(store(), server.upstream(), environment);

    assertThat(packs.helm(Packs.platform("Mac OS X", "aarch64")))
        .isExecutable()
        .hasBinaryContent(FakeUpstream.program("darwin-arm64/helm"));
    assertThat(packs.helm(Packs.platform("Windows 11", "amd64"))).hasFileName("helm.exe");
  }

  @Test
  void ciliumsChartComesFromItsRegistry() {
    server.chart("cilium/charts/cilium", "1.20.5", utf8("the chart"));

    assertThat(addons().contents(Pack.CILIUM, Architecture.AMD64).chart().orElseThrow())
        .hasContent("the chart");
  }

  @Test
  void theLockFileRejectsAReplacedRelease() throws Exception {
    extend(ALL);
    switchMachine();
    server.publish("/traefik/traefik/v3.7.13/" + PackSources.TRAEFIK_CRDS, crd("other"));

    assertFails(() -> extend(ALL), BundleError.LOCKED_DIGEST_MISMATCH, "ingress-crds v3.7.13");
    assertThat(new AddonCache(cache).list()).noneMatch(files -> files.name().startsWith("ingress"));
    assertThat(lockFile())
        .content()
        .contains("helm v4.3.3 amd64", "quay.io/metallb/speaker v0.16.2 amd64");
  }

  @Test
  void aFetchedBundleNeverGetsPacksThatAreBuilt() {
    server.remove("/helm-v4.3.3-linux-amd64.tar.gz.sha256");

    assertFails(
        () -> extend(ALL),
        BundleError.DOWNLOAD_NOT_FOUND,
        "the mirror set in `upstream.mirrors` for");
    assertThat(notes).isEmpty();
  }

  @Test
  void helmCanBeRequestedWithoutAnAddon() throws Exception {
    assertThat(
            references(
                addons()
                    .extend(bundle(Source.FETCH, Architecture.AMD64), spec(""), Set.of(Pack.HELM))))
        .containsExactly("helm:v4.3.3");
  }
}
