package dev.mainstay.bundle.addons;

import dev.mainstay.bundle.AddonCache;
import dev.mainstay.bundle.BundleException;
import dev.mainstay.bundle.Parts;
import dev.mainstay.bundle.Upstream;
import dev.mainstay.bundle.debian.AptFirst;
import dev.mainstay.bundle.download.Downloads;
import dev.mainstay.bundle.image.ImageName;
import dev.mainstay.bundle.image.Registry;
import dev.mainstay.bundle.make.Releases;
import dev.mainstay.bundle.tools.DebianPack;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.Role;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Downloads packs from upstream's releases. */
record PackFetch(Upstream upstream, Downloads downloads, AddonDraft draft) {
  /** Increase this when the same releases produce different files. */
  private static final int RECIPE = 1;

  /** The release that the go.mod of the released Traefik requires. */
  static final String GATEWAY_API = "v1.6.1";

  static final List<String> METALLB_CRDS =
      List.of(
          "bfdprofiles",
          "bgpadvertisements",
          "bgppeers",
          "communities",
          "configurationstates",
          "ipaddresspools",
          "l2advertisements",
          "servicebgpstatuses",
          "servicel2statuses");

  private static final ImageName CILIUM =
      ImageName.tagged("quay.io/cilium/charts/cilium", PackSources.CILIUM_VERSION);

  /** Changes whenever a fetch of {@code pack} would have other content. */
  static String fingerprint(Pack pack) {
    return AddonCache.Key.digest(
        RECIPE,
        PackImage.of(pack).stream().map(PackImage::released).toList(),
        switch (pack) {
          case HELM -> PackSources.HELM.version();
          case INGRESS -> GATEWAY_API;
          case CILIUM -> CILIUM;
          default -> pack.debian().map(DebianPack::minimum).orElse("");
        });
  }

  void fetch(Pack pack, Architecture architecture, Map<String, String> environment)
      throws IOException, InterruptedException {
    for (PackImage image : PackImage.of(pack)) {
      image(image.released(), architecture, image.roles());
    }
    switch (pack) {
      case HELM -> {
        Releases.Release release = helmRelease("linux-" + architecture, "helm");
        draft.addHelm(unpack(release, "helm"), architecture, release.archive().toString());
      }
      case LOAD_BALANCER -> {
        String tag = PackImage.CONTROLLER.released().version();
        String base =
            "%s/metallb/metallb/%s/%s"
                .formatted(upstream.sourceFiles(), tag, PackSources.METALLB_CRDS);
        crds(
            "metallb-crds",
            tag,
            METALLB_CRDS.stream().map(name -> base + "/metallb.io_" + name + ".yaml").toList());
      }
      case INGRESS -> {
        String tag = PackImage.TRAEFIK.released().version();
        crds(
            "ingress-crds",
            tag,
            List.of(
                "%s/kubernetes-sigs/gateway-api/releases/download/%s/standard-install.yaml"
                    .formatted(upstream.releases(), GATEWAY_API),
                "%s/traefik/traefik/%s/%s"
                    .formatted(upstream.sourceFiles(), tag, PackSources.TRAEFIK_CRDS)));
      }
      case CILIUM -> {
        Path chart =
            draft
                .parts()
                .run(
                    "chart " + CILIUM,
                    part -> new Registry(downloads, upstream).chart(CILIUM, part));
        String url = "oci://" + CILIUM.repository();
        draft.addFile(chart, AddonDraft.CHART, url, CILIUM.version(), AddonDraft.ANY, url);
      }
      case METRICS_SERVER, LOCAL_STORAGE, NETWORK_POLICY -> {}
      default -> debian(pack.debian().orElseThrow(), architecture, environment);
    }
  }

  private void debian(DebianPack pack, Architecture architecture, Map<String, String> environment)
      throws IOException, InterruptedException {
    Parts parts = draft.parts();
    AptFirst debian = new AptFirst(upstream, environment, downloads, parts);
    String what = pack.name() + "'s packages";
    draft.addArchive(
        pack,
        architecture,
        parts.run(
            pack.name(),
            part -> debian.get(architecture, what, draft.scratch(), part, pack::download)));
  }

  void image(ImageName name, Architecture architecture, Set<Role> roles)
      throws IOException, InterruptedException {
    draft.addImage(
        name,
        architecture,
        roles,
        (archive, part) ->
            name.repository() + "@" + pull(name, architecture.word(), archive, part));
  }

  /** Many images are rebuilt under the same tag, so the digest in the lock file is tried first. */
  private String pull(ImageName name, String arch, Path archive, Parts.Part part)
      throws IOException, InterruptedException {
    Registry registry = new Registry(downloads, upstream);
    Optional<String> locked = draft.lock().digest(name.repository(), name.version(), arch);
    if (name.digest().isEmpty() && locked.isPresent()) {
      try {
        return registry.download(name, locked, arch, archive, draft.scratch(), part);
      } catch (BundleException.NotFound deleted) {
        // The tag may still work. The lock file rejects it if its content has changed.
      }
    }
    return registry.download(name, name.digest(), arch, archive, draft.scratch(), part);
  }

  /** Helm for a control machine that is not like a host, such as {@code darwin-arm64}. */
  void helm(String platform) throws IOException, InterruptedException {
    String file = platform.startsWith("windows-") ? "helm.exe" : "helm";
    Releases.Release release = helmRelease(platform, file);
    draft.addFile(
        unpack(release, file),
        file,
        "helm",
        "v" + PackSources.HELM.version(),
        platform,
        release.archive().toString());
  }

  private Releases.Release helmRelease(String platform, String file) {
    String archive =
        "%s/helm-v%s-%s.tar.gz".formatted(upstream.helm(), PackSources.HELM.version(), platform);
    return new Releases.Release(
        "helm",
        URI.create(archive),
        URI.create(archive + ".sha256"),
        Map.of(file, platform + "/" + file));
  }

  private Path unpack(Releases.Release release, String file)
      throws IOException, InterruptedException {
    Path archive =
        draft
            .parts()
            .run(
                "helm " + PackSources.HELM.version(),
                part ->
                    downloads.file(
                        release.archive(),
                        Releases.checksum(downloads, release.archive(), release.checksum()),
                        "helm",
                        part));
    Path folder = draft.scratch();
    Releases.unpack(release, archive, folder);
    return folder.resolve(file);
  }

  /** Upstream publishes no checksums for these files. The lock file records their digest. */
  private void crds(String name, String version, List<String> urls)
      throws IOException, InterruptedException {
    List<String> texts = new ArrayList<>();
    for (String url : urls) {
      texts.add(
          new String(
              downloads.bytes(URI.create(url), Map.of(), "a CRD file"), StandardCharsets.UTF_8));
    }
    draft.addCrds(texts, name, version, urls.getLast());
  }
}
