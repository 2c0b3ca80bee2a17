package dev.mainstay.bundle.addons;

import dev.mainstay.bundle.AddonCache;
import dev.mainstay.bundle.Pins;
import dev.mainstay.bundle.debian.DebianPackages;
import dev.mainstay.bundle.go.GoModule;
import dev.mainstay.bundle.go.GoToolchain;
import dev.mainstay.bundle.go.Target;
import dev.mainstay.bundle.image.ImageName;
import dev.mainstay.bundle.image.ImageTools;
import dev.mainstay.bundle.image.Layer;
import dev.mainstay.bundle.image.OciArchive;
import dev.mainstay.bundle.tools.DebianPack;
import dev.mainstay.model.Architecture;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;

/**
 * Builds one pack from pinned Go modules and Debian packages. A pod starts a built image in the
 * same way as upstream's image.
 */
record PackBuild(
    Architecture architecture,
    AddonDraft draft,
    GoToolchain go,
    DebianPackages debian,
    Path folder) {
  /** Increase this when the same pins produce different files. */
  private static final int RECIPE = 1;

  private static final int EXECUTABLE = 0755;
  private static final List<String> COMMANDS =
      List.of(
          ("awk cat chmod chown cut date dd df du echo env false find grep head hostname httpd id"
               + " ip kill ln ls mkdir mv nc nslookup ping printf ps rm rmdir sed sleep sort stat"
               + " sync tail tar tee test timeout touch tr true uname wc wget which xargs")
              .split(" ", -1));

  /** Changes whenever a build of {@code pack} would have other content. */
  static String fingerprint(Pack pack) {
    return AddonCache.Key.digest(
        RECIPE,
        switch (pack) {
          case CILIUM -> PackSources.CILIUM_SUM;
          case NETWORK_POLICY -> ipsetWrapper();
          default -> pack.debian().map(DebianPack::minimum).orElse("");
        },
        PackSources.of(pack).stream().map(module -> module.goMod() + module.goSum()).toList());
  }

  static void run(
      Pack pack, Architecture architecture, Map<String, String> environment, AddonDraft draft)
      throws IOException, InterruptedException {
    GoToolchain go = GoToolchain.find(PackSources.of(pack), new Target(architecture), environment);
    new PackBuild(
            architecture, draft, go, new DebianPackages(architecture, environment), draft.scratch())
        .build(pack);
  }

  private void build(Pack pack) throws IOException, InterruptedException {
    for (GoModule module : PackSources.of(pack)) {
      draft
          .parts()
          .run(
              module.name() + " " + module.version(),
              part -> {
                go.build(module, folder, part);
                return module;
              });
    }
    switch (pack) {
      case HELM -> draft.addHelm(binary("helm"), architecture, origin(PackSources.HELM));
      case METRICS_SERVER ->
          image(PackImage.METRICS_SERVER, PackSources.METRICS_SERVER, "/metrics-server", List.of());
      case LOCAL_STORAGE -> localStorage();
      case LOAD_BALANCER -> loadBalancer();
      case INGRESS -> ingress();
      case NETWORK_POLICY -> networkPolicy();
      case CILIUM -> cilium();
      default -> {
        DebianPack content = pack.debian().orElseThrow();
        draft.addArchive(
            content,
            architecture,
            draft.parts().run(content.name(), _ -> content.download(debian, architecture, folder)));
      }
    }
  }

  private void localStorage() throws IOException, InterruptedException {
    image(
        PackImage.LOCAL_PATH, PackSources.LOCAL_PATH, "/usr/bin/local-path-provisioner", List.of());
    DebianPackages.Downloaded packages =
        debian.download(ImageTools.SUITE, List.of("busybox-static"), draft.scratch());
    String version = packages.get("busybox-static").version();
    write(
        PackImage.BUSYBOX,
        // Debian's version also has an epoch and a revision, as in 1:1.35.0-4.
        version.replaceAll("^\\d+:|-.*", ""),
        new OciArchive.Start(List.of(), List.of("sh"), ImageTools.PATH, "/", ""),
        List.of(
            new ImageTools(packages, draft.scratch()).busybox(COMMANDS).directory("tmp", 01777)),
        "busybox-static " + version + " of Debian " + packages.suite());
  }

  private void loadBalancer() throws IOException, InterruptedException {
    GoModule metallb = PackSources.METALLB;
    image(PackImage.CONTROLLER, metallb, "/controller", List.of());
    image(PackImage.SPEAKER, metallb, "/speaker", List.of());
    draft.addCrds(
        texts(go.moduleDirectory(metallb.path(), folder).resolve(PackSources.METALLB_CRDS)),
        "metallb-crds",
        "v" + metallb.version(),
        metallb.path());
  }

  private void ingress() throws IOException, InterruptedException {
    GoModule traefik = PackSources.TRAEFIK;
    // Traefik needs the CAs for ACME and for backends that use HTTPS.
    Path cas = ImageTools.trustedCas(debian, ImageTools.SUITE, draft.scratch());
    image(
        PackImage.TRAEFIK,
        traefik,
        "/usr/local/bin/traefik",
        List.of(new Layer().file(ImageTools.TRUSTED_CAS, cas, 0644)));
    List<String> crds =
        texts(go.moduleDirectory("sigs.k8s.io/gateway-api", folder).resolve("config/crd/standard"));
    crds.add(
        Files.readString(
            go.moduleDirectory(traefik.path(), folder).resolve(PackSources.TRAEFIK_CRDS)));
    draft.addCrds(crds, "ingress-crds", "v" + traefik.version(), traefik.path());
  }

  private void networkPolicy() throws IOException, InterruptedException {
    ImageTools tools =
        new ImageTools(
            debian.download(ImageTools.SUITE, ImageTools.PACKAGES, draft.scratch()),
            draft.scratch());
    Path ipset = Files.writeString(draft.scratch().resolve("ipset.sh"), ipsetWrapper());
    image(
        PackImage.KUBE_ROUTER,
        PackSources.KUBE_ROUTER,
        "/usr/local/bin/kube-router",
        List.of(
            tools.iptables(),
            tools.busybox(COMMANDS),
            new Layer().file("usr/local/sbin/ipset", ipset, EXECUTABLE)));
  }

  /** Works around faults of the pinned kube-router version. The script describes them. */
  private static String ipsetWrapper() {
    return Pins.text("kube-router-" + PackSources.KUBE_ROUTER.version() + "/ipset.sh");
  }

  private void cilium() throws IOException, InterruptedException {
    String module = "github.com/cilium/cilium@v" + PackSources.CILIUM_VERSION;
    Path chart =
        draft
            .parts()
            .run(
                "cilium " + PackSources.CILIUM_VERSION,
                _ -> go.download(module, PackSources.CILIUM_SUM, folder))
            .resolve("install/kubernetes/cilium");
    Layer content = new Layer();
    try (Stream<Path> files = Files.walk(chart)) {
      // Upstream generates values.yaml and README.md from the files that are left out.
      files
          .filter(file -> Files.isRegularFile(file) && !file.toString().endsWith("tmpl"))
          .forEach(file -> content.file("cilium/" + chart.relativize(file), file, 0644));
    }
    Path archive = folder.resolve(AddonDraft.CHART);
    try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(archive))) {
      content.write(out);
    }
    draft.addFile(
        archive, AddonDraft.CHART, "cilium", PackSources.CILIUM_VERSION, AddonDraft.ANY, module);
  }

  /** Adds an image that runs the compiled binary at {@code path}, on top of {@code base}. */
  private void image(PackImage image, GoModule module, String path, List<Layer> base)
      throws IOException, InterruptedException {
    List<Layer> layers = new ArrayList<>(base);
    layers.add(
        new Layer()
            .directory("tmp", 01777)
            .file(
                path.substring(1), binary(path.substring(path.lastIndexOf('/') + 1)), EXECUTABLE));
    // Upstream's local-path-provisioner has a default command instead of an entrypoint.
    boolean hasEntrypoint = image != PackImage.LOCAL_PATH;
    OciArchive.Start start =
        new OciArchive.Start(
            hasEntrypoint ? List.of(path) : List.of(),
            hasEntrypoint ? List.of() : List.of(path),
            ImageTools.PATH,
            "/",
            image == PackImage.METRICS_SERVER ? "65534" : "");
    write(image, "v" + module.version(), start, layers, origin(module));
  }

  private void write(
      PackImage image, String tag, OciArchive.Start start, List<Layer> layers, String origin)
      throws IOException, InterruptedException {
    ImageName name = image.tagged(tag);
    draft.addImage(
        name,
        architecture,
        image.roles(),
        (archive, _) -> {
          OciArchive.write(
              archive, name.repository(), tag, architecture.word(), start, layers, folder, false);
          return origin;
        });
  }

  private Path binary(String name) {
    return folder.resolve("out").resolve(name);
  }

  private String origin(GoModule module) {
    return module.path() + " v" + module.version() + ", built with " + go.version();
  }

  private static List<String> texts(Path directory) throws IOException {
    List<String> texts = new ArrayList<>();
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.sorted().toList()) {
        texts.add(Files.readString(file));
      }
    }
    return texts;
  }
}
