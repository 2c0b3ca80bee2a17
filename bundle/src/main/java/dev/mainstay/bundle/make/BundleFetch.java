package dev.mainstay.bundle.make;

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
import dev.mainstay.bundle.Upstream;
import dev.mainstay.bundle.download.Checksum;
import dev.mainstay.bundle.download.Downloads;
import dev.mainstay.bundle.download.Network;
import dev.mainstay.bundle.image.ImageName;
import dev.mainstay.bundle.image.Registry;
import dev.mainstay.bundle.tools.PackedTools;
import dev.mainstay.model.Architecture;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Creates a bundle from upstream's released binaries and images, each verified by its digest, and
 * from signed Debian packages.
 */
public final class BundleFetch {
  /** The downloads, the bundle, and an image's parts on their way into it. */
  private static final long SPACE = 3_000_000_000L;

  private final BundleCache cache;
  private final Upstream upstream;
  private final Network network;
  private final Tools tools;

  /**
   * The source of the host tools, which are the binaries that hosts need in addition to Kubernetes.
   */
  interface Tools {
    /** Takes up those for hosts of {@code architecture}. */
    void take(Architecture architecture, Making making, Downloads downloads, Parts parts)
        throws IOException, InterruptedException;
  }

  /**
   * @param environment of the process; {@code HTTPS_PROXY}, {@code NO_PROXY}, {@code SSL_CERT_FILE}
   *     and {@code SSL_CERT_DIR} are honoured
   */
  public BundleFetch(BundleCache cache, Upstream upstream, Map<String, String> environment) {
    this(
        cache,
        upstream,
        Network.of(environment),
        new ToolSources(
            new PackedTools(Objects.requireNonNull(BundleFetch.class.getClassLoader())),
            upstream,
            environment));
  }

  BundleFetch(BundleCache cache, Upstream upstream, Network network, Tools tools) {
    this.cache = cache;
    this.upstream = upstream;
    this.network = network;
    this.tools = tools;
  }

  /**
   * The same with the versions of {@code pins}, which may have overrides.
   *
   * @param lock checks each download before it is run or cached; the caller saves it
   */
  public Bundle run(
      Pins pins, Architecture architecture, ArtifactLock lock, BundleProgress progress) {
    return Making.guarded(
        "bundle fetch",
        cache,
        () ->
            cache.findOrMake(
                pins,
                architecture,
                Source.FETCH,
                Making.waiting(progress),
                directory -> make(pins, architecture, lock, directory, new Parts(progress))));
  }

  private Manifest make(
      Pins pins, Architecture architecture, ArtifactLock lock, Path directory, Parts parts)
      throws IOException, InterruptedException {
    upstream.checkCredentials();
    Making.requireSpace(cache.directory(), SPACE);
    Making making = new Making(pins, directory, architecture, lock);
    Path kept = Files.createDirectories(cache.directory().resolve(".downloads"));
    try (Downloads downloads = new Downloads(network, upstream, kept, parts::note)) {
      new Run(upstream, tools, pins, architecture, making, downloads, parts).fetch(lock);
    }
    Manifest manifest = making.manifest(Source.FETCH);
    BundleCache.delete(kept);
    parts.finish();
    return manifest;
  }

  /** One fetch. */
  private record Run(
      Upstream upstream,
      Tools tools,
      Pins pins,
      Architecture architecture,
      Making making,
      Downloads downloads,
      Parts parts) {

    void fetch(ArtifactLock lock) throws IOException, InterruptedException {
      // kubeadm comes first: it shows whether the release exists, and which images it needs.
      Contents.HostBinary kubeadm = Contents.binaries().getFirst();
      program(kubeadm, architecture, making);
      List<Contents.Image> images =
          pins.isPinned("kubernetes") ? Contents.images(pins) : imagesOfRelease(kubeadm, lock);
      try (Aside<Boolean> debian =
          Aside.start(() -> {
            tools.take(architecture, making, downloads, parts);
            return true;
          })) {
        for (Contents.HostBinary binary : Contents.binaries()) {
          if (!binary.equals(kubeadm)) {
            program(binary, architecture, making);
          }
        }
        Pins versions = withEtcdOf(images);
        for (Releases.Release release :
            new Releases(upstream, versions, architecture.word()).archives()) {
          debian.check();
          archive(release, versions.release(release.component()));
        }
        for (Contents.Image image : images) {
          image(image);
        }
        debian.result();
      }
    }

    private List<Contents.Image> imagesOfRelease(Contents.HostBinary kubeadm, ArtifactLock lock)
        throws IOException, InterruptedException {
      if (KubeadmImages.isLinux()) {
        Making local = making;
        if (architecture != Architecture.here()) {
          Path scratch = Files.createDirectory(making.work().resolve("local"));
          local = new Making(pins, scratch, Architecture.here(), lock);
          program(kubeadm, Architecture.here(), local);
        }
        Optional<List<Contents.Image>> listed =
            KubeadmImages.listedBy(local.file(kubeadm.file()), pins);
        if (listed.isPresent()) {
          return listed.get();
        }
      }
      List<Contents.Image> assumed = KubeadmImages.assumedFor(making.file(kubeadm.file()), pins);
      parts.note(
          "kubeadm cannot run on this machine to list its images; using the image tags of the"
              + " nearest release that Mainstay knows (the kubeadm binary contains the same tags)");
      return assumed;
    }

    /** etcdctl and etcdutl must match the server: the image 3.6.8-0 has etcd 3.6.8. */
    private Pins withEtcdOf(List<Contents.Image> images) {
      return images.stream()
          .filter(image -> image.component().equals("etcd"))
          .map(image -> pins.with("etcd", image.tag().replaceAll("^v|-\\d+$", "")))
          .findFirst()
          .orElse(pins);
    }

    /** Downloads {@code binary} into {@code target}, unless it is part of an archive. */
    private void program(Contents.HostBinary binary, Architecture arch, Making target)
        throws IOException, InterruptedException {
      Optional<Releases.Program> published =
          new Releases(upstream, pins, arch.word()).program(binary);
      if (published.isEmpty()) {
        return;
      }
      Releases.Program program = published.get();
      Path file =
          parts.run(
              binary.name(),
              part ->
                  downloads.file(
                      program.file(),
                      checksum(binary.component(), program.file(), program.checksum()),
                      binary.name(),
                      part));
      Files.copy(file, target.file(binary.file()));
      target.add(binary, "v" + pins.release(binary.component()), program.file().toString());
    }

    private void archive(Releases.Release release, String version)
        throws IOException, InterruptedException {
      Path file =
          parts.run(
              release.component() + " " + version,
              part ->
                  downloads.file(
                      release.archive(),
                      checksum(release.component(), release.archive(), release.checksum()),
                      release.component(),
                      part));
      Path folder = Files.createDirectories(making.work().resolve(release.component()));
      Releases.unpack(release, file, folder);
      for (Contents.HostBinary binary : Contents.binaries()) {
        if (binary.component().equals(release.component())) {
          Files.move(folder.resolve(binary.name()), making.file(binary.file()));
          making.add(binary, "v" + version, release.archive().toString());
        }
      }
    }

    /** A missing checksum of a version that the user chose means that they must choose another. */
    private Checksum checksum(String component, URI file, URI address)
        throws IOException, InterruptedException {
      try {
        return Releases.checksum(downloads, file, address);
      } catch (BundleException.NotFound missing) {
        if (pins.isPinned(component)) {
          throw missing;
        }
        boolean isKubernetes = component.equals("kubernetes");
        throw new BundleException(
            BundleError.RELEASE_NOT_FOUND,
            (isKubernetes ? "Kubernetes" : component) + " " + pins.release(component),
            "this release does not exist: " + address + " responded with HTTP 404",
            (isKubernetes
                    ? "Choose a version from https://kubernetes.io/releases/patch-releases/"
                    : "Correct upstream.versions." + component + " in the cluster file")
                + upstream
                    .mirrorName(address)
                    .map(name -> ", or add the release to " + name)
                    .orElse("")
                + ".",
            missing);
      }
    }

    private void image(Contents.Image image) throws IOException, InterruptedException {
      String digest =
          parts.run(
              "image " + image.reference(),
              part ->
                  new Registry(downloads, upstream)
                      .download(
                          ImageName.tagged(image.name(), image.tag()),
                          Optional.empty(),
                          architecture.word(),
                          making.file(image.file()),
                          making.work(),
                          part));
      making.add(image, image.name() + "@" + digest);
    }
  }
}
