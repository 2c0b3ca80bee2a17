package dev.mainstay.bundle.make;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.bundle.ArtifactLock;
import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.BundleCache;
import dev.mainstay.bundle.BundleError;
import dev.mainstay.bundle.BundleException;
import dev.mainstay.bundle.BundleProgress;
import dev.mainstay.bundle.Manifest;
import dev.mainstay.bundle.Parts;
import dev.mainstay.bundle.Pins;
import dev.mainstay.bundle.Source;
import dev.mainstay.bundle.debian.DebianPackages;
import dev.mainstay.bundle.go.GoComponent;
import dev.mainstay.bundle.go.GoToolchain;
import dev.mainstay.bundle.go.Target;
import dev.mainstay.bundle.image.ImageTools;
import dev.mainstay.bundle.image.Layer;
import dev.mainstay.bundle.image.OciArchive;
import dev.mainstay.bundle.tools.Seccomp;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.Message;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Builds a bundle from source: Go modules that are pinned by checksum, and signed Debian packages.
 * The first build takes about ten minutes on two cores. A second one takes seconds, because Go
 * caches compiled packages.
 */
public final class BundleBuild {
  private static final long GIGABYTE = 1_000_000_000L;

  /** The bundle and as much again for the files on their way into it. */
  private static final long BUNDLE_SPACE = 3 * GIGABYTE;

  /** Modules and compiled packages of one Kubernetes version, when none of them is there. */
  private static final long GO_SPACE = 10 * GIGABYTE;

  private static final List<String> PACKAGES =
      Stream.concat(ImageTools.PACKAGES.stream(), Stream.of(Seccomp.PACKAGE)).toList();

  private final BundleCache cache;
  private final Map<String, String> environment;

  /**
   * @param environment of the process; {@code PATH}, {@code HOME} and Go's and proxies' variables
   *     are honoured
   */
  public BundleBuild(BundleCache cache, Map<String, String> environment) {
    this.cache = cache;
    this.environment = Map.copyOf(environment);
  }

  /** The same with the versions of {@code pins}, which may have overrides. */
  public Bundle run(Pins pins, Architecture architecture, BundleProgress progress) {
    return Making.guarded(
        "bundle build",
        cache,
        () ->
            cache.findOrMake(
                pins,
                architecture,
                Source.BUILD,
                Making.waiting(progress),
                directory ->
                    new Run(pins, new Target(architecture), directory, new Parts(progress))
                        .make()));
  }

  /** One build. */
  private final class Run {
    private final Pins pins;
    private final Target target;
    private final Making making;
    private final Parts parts;
    private final BuildEstimate estimate;
    private final Path work;
    private final Map<GoComponent, Path> programs = new EnumMap<>(GoComponent.class);

    Run(Pins pins, Target target, Path directory, Parts parts) throws IOException {
      this.pins = pins;
      this.target = target;
      this.parts = parts;
      this.estimate = new BuildEstimate(System::nanoTime, parts::note);
      this.making = new Making(pins, directory, target.architecture(), ArtifactLock.none());
      this.work = making.work();
    }

    Manifest make() throws IOException, InterruptedException {
      DebianPackages debian = new DebianPackages(target.architecture(), environment);
      debian.check();
      Optional<Bundle> earlier =
          cache
              .findBuiltWithEarlierTools(pins, target.architecture())
              .filter(bundle -> bundle.verify().isEmpty());
      if (earlier.isPresent()) {
        making.reuseExceptTools(earlier.get());
        making.tools(debian, parts);
      } else {
        buildAll(debian);
      }
      Manifest manifest = making.manifest(Source.BUILD);
      parts.finish();
      return manifest;
    }

    private void buildAll(DebianPackages debian) throws IOException, InterruptedException {
      GoToolchain go = GoToolchain.find(pins, target, environment);
      Making.requireSpace(cache.directory(), BUNDLE_SPACE);
      if (!Files.isDirectory(go.buildCache())) {
        Making.requireSpace(go.buildCache(), GO_SPACE);
      }
      // The packages are downloaded while the compiler works.
      try (Aside<DebianPackages.Downloaded> packages =
              Aside.start(() ->
                  debian.download(
                      ImageTools.SUITE, PACKAGES, Files.createDirectories(work.resolve("apt"))));
          Aside<Boolean> tools =
              Aside.start(() -> {
                making.tools(debian, parts);
                return true;
              })) {
        for (GoComponent component : GoComponent.values()) {
          packages.check();
          tools.check();
          compile(component, go, component == GoComponent.RUNC ? seccomp(packages) : Map.of());
        }
        checkImageTags();
        images(go, packages.result());
        binaries(go);
        tools.result();
      }
    }

    /** A release without a pin gets etcd and CoreDNS of the nearest pinned release. */
    private void checkImageTags() throws IOException, InterruptedException {
      if (pins.isPinned("kubernetes")) {
        return;
      }
      Path kubeadm = program(GoComponent.KUBERNETES, "kubeadm");
      Optional<List<Contents.Image>> listed = KubeadmImages.listedBy(kubeadm, pins);
      List<Contents.Image> needed =
          listed.isPresent() ? listed.get() : KubeadmImages.assumedFor(kubeadm, pins);
      if (!Contents.images(pins).containsAll(needed)) {
        throw new BundleException(
            BundleError.RELEASE_NOT_BUILDABLE,
            "Kubernetes " + pins.kubernetes(),
            "Mainstay cannot build this release from source, because it does not know the source"
                + " versions of some images",
            Message.of(
                "Run %s to download the bundle instead.",
                mainstay("bundle fetch --kubernetes " + pins.kubernetes())));
      }
    }

    private Map<String, String> seccomp(Aside<DebianPackages.Downloaded> packages)
        throws IOException, InterruptedException {
      return Seccomp.unpack(
          packages.result().get(Seccomp.PACKAGE),
          target,
          Files.createDirectories(work.resolve("seccomp")),
          environment);
    }

    private void compile(GoComponent component, GoToolchain go, Map<String, String> libraries)
        throws IOException, InterruptedException {
      String version = pins.module(component.component());
      parts.run(
          component.component() + " " + version,
          part -> {
            Path folder =
                Files.createDirectories(work.resolve("go").resolve(component.component()));
            go.build(
                component,
                pins,
                libraries,
                folder,
                () -> {
                  part.add(0);
                  estimate.compiling(component);
                });
            estimate.finished(component);
            Path out = folder.resolve("out");
            programs.put(component, out);
            part.add(Making.size(out));
            return out;
          });
    }

    private void binaries(GoToolchain go) throws IOException {
      Contents.Image etcd =
          Contents.images(pins).stream()
              .filter(image -> image.component().equals(GoComponent.ETCD.component()))
              .findAny()
              .orElseThrow();
      for (Contents.HostBinary binary : Contents.binaries()) {
        GoComponent component = GoComponent.of(binary.component());
        Path program = program(component, binary.name());
        String version = "v" + pins.module(binary.component());
        if (component == GoComponent.ETCD) {
          // hosts take them out of the image
          making.add(binary, version, origin(component, go), program, etcd);
        } else {
          Files.copy(program, making.file(binary.file()), StandardCopyOption.REPLACE_EXISTING);
          making.add(binary, version, origin(component, go));
        }
      }
    }

    private void images(GoToolchain go, DebianPackages.Downloaded debian)
        throws IOException, InterruptedException {
      ImageTools tools = new ImageTools(debian, Files.createDirectories(work.resolve("tools")));
      Layer iptables = tools.iptables();
      Layer busybox = tools.busybox();
      String withTools =
          ", iptables " + debian.get("iptables").version() + " of Debian " + debian.suite();
      for (Contents.Image image : Contents.images(pins)) {
        List<Layer> layers = new ArrayList<>();
        String entrypoint;
        String origin;
        switch (image.shortName()) {
          case "pause" -> {
            entrypoint = "/pause";
            origin = origin(GoComponent.KUBERNETES, go) + ": build/pause, in C";
            layers.add(new Layer().file("pause", pause(go), 0755));
          }
          case "coredns" -> {
            entrypoint = "/coredns";
            origin = origin(GoComponent.COREDNS, go);
            layers.add(small().file("coredns", program(GoComponent.COREDNS, "coredns"), 0755));
          }
          case "etcd" -> {
            entrypoint = "/usr/local/bin/etcd";
            origin = origin(GoComponent.ETCD, go);
            Layer layer = small();
            for (String name : List.of("etcd", "etcdctl", "etcdutl")) {
              layer.file("usr/local/bin/" + name, program(GoComponent.ETCD, name), 0755);
            }
            layers.add(layer);
          }
          case "flannel" -> {
            entrypoint = "/opt/bin/flanneld";
            origin = origin(GoComponent.FLANNEL, go) + withTools;
            layers.add(iptables);
            layers.add(busybox);
            layers.add(
                small().file("opt/bin/flanneld", program(GoComponent.FLANNEL, "flannel"), 0755));
          }
          default -> {
            String name = image.shortName();
            entrypoint = "/usr/local/bin/" + name;
            origin = origin(GoComponent.KUBERNETES, go);
            if (name.equals("kube-proxy")) {
              layers.add(iptables);
              origin += withTools;
            }
            Path program = program(GoComponent.KUBERNETES, name);
            layers.add(small().file("usr/local/bin/" + name, program, 0755));
          }
        }
        OciArchive.Start start = new OciArchive.Start(List.of(entrypoint), ImageTools.PATH, "/");
        parts.run(
            "image " + image.reference(),
            part -> {
              Path archive = making.file(image.file());
              OciArchive.write(
                  archive,
                  image.name(),
                  image.tag(),
                  target.architecture().word(),
                  start,
                  layers,
                  work,
                  false);
              part.add(Files.size(archive));
              return archive;
            });
        making.add(image, origin);
      }
    }

    /** What the distroless images have beside the program and what programs rely on. */
    private Layer small() {
      return new Layer().directory("tmp", 01777);
    }

    /** Upstream's own pause, which is one C file in Kubernetes' module. */
    private Path pause(GoToolchain go) throws IOException, InterruptedException {
      Path module =
          go.moduleDirectory(GoComponent.KUBERNETES.module(), work.resolve("go/kubernetes"));
      Path program = work.resolve("pause");
      go.compileC(
          module.resolve("build/pause/linux/pause.c"), "VERSION=v" + pins.image("pause"), program);
      return program;
    }

    private Path program(GoComponent component, String name) {
      Path out = programs.get(component);
      if (out == null) {
        throw new IllegalStateException(component + " is not compiled yet");
      }
      // Go names a program by the last word of its package's path that is not a version.
      String built = name.equals("etcd") ? "server" : name;
      return out.resolve(built);
    }

    private String origin(GoComponent component, GoToolchain go) {
      return component.module()
          + " v"
          + pins.module(component.component())
          + ", built with "
          + go.version();
    }
  }
}
