package dev.mainstay.bundle.make;

import dev.mainstay.bundle.BundleError;
import dev.mainstay.bundle.BundleException;
import dev.mainstay.bundle.Pins;
import dev.mainstay.bundle.Upstream;
import dev.mainstay.bundle.download.Checksum;
import dev.mainstay.bundle.download.Downloads;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;

/** Knows where upstream publishes each binary and its checksum, and how the binary is packaged. */
public record Releases(Upstream upstream, Pins pins, String arch) {

  /**
   * A published archive.
   *
   * @param component the component that it belongs to
   * @param archive a gzipped tar archive
   * @param checksum the file that contains its checksum
   * @param entries the paths of the binaries in the archive, by their names on a host
   */
  public record Release(String component, URI archive, URI checksum, Map<String, String> entries) {
    public Release {
      entries = Map.copyOf(entries);
    }
  }

  /** A binary that is published without an archive, and the file that contains its checksum. */
  record Program(URI file, URI checksum) {}

  /** Where {@code binary} is published as it is; empty for what is in one of the archives. */
  Optional<Program> program(Contents.HostBinary binary) {
    return switch (binary.component()) {
      case "kubernetes" -> {
        String uri =
            "%s/%s/bin/linux/%s/%s"
                .formatted(upstream.kubernetes(), pins.kubernetes().tag(), arch, binary.name());
        yield Optional.of(new Program(URI.create(uri), URI.create(uri + ".sha256")));
      }
      case "runc" -> {
        URI base = base("opencontainers/runc", "v" + pins.release("runc"));
        yield Optional.of(
            new Program(base.resolve("runc." + arch), base.resolve("runc.sha256sum")));
      }
      default -> Optional.empty();
    };
  }

  /** All archives with programs for hosts. */
  List<Release> archives() {
    String containerd = pins.release("containerd");
    String crictl = "v" + pins.release("crictl");
    String plugins = "v" + pins.release("cni-plugins");
    String etcd = "v" + pins.release("etcd");
    // Its release script names files by the first six characters of the tag: v1.9.1, but "v1.10.".
    String flannel = "v" + pins.release("cni-flannel");
    String flannelFile = flannel.substring(0, 6);
    Map<String, String> cni = new HashMap<>();
    Contents.CNI_PLUGINS.forEach(name -> cni.put(name, name));
    return List.of(
        release(
            "containerd",
            "containerd/containerd",
            "v" + containerd,
            // the other one needs glibc 2.35, which Debian 11 and Red Hat 9 lack
            "containerd-static-" + containerd + "-linux-" + arch + ".tar.gz",
            ".sha256sum",
            Map.of(
                "containerd", "bin/containerd",
                "containerd-shim-runc-v2", "bin/containerd-shim-runc-v2",
                "ctr", "bin/ctr")),
        release(
            "crictl",
            "kubernetes-sigs/cri-tools",
            crictl,
            "crictl-" + crictl + "-linux-" + arch + ".tar.gz",
            ".sha256",
            Map.of("crictl", "crictl")),
        release(
            "cni-plugins",
            "containernetworking/plugins",
            plugins,
            "cni-plugins-linux-" + arch + "-" + plugins + ".tgz",
            ".sha256",
            cni),
        release(
            "cni-flannel",
            "flannel-io/cni-plugin",
            flannel,
            "cni-plugin-flannel-linux-" + arch + "-" + flannelFile + ".tgz",
            ".sha512",
            Map.of("flannel", "flannel-" + arch)),
        etcd(etcd));
  }

  private Release etcd(String version) {
    String folder = "etcd-" + version + "-linux-" + arch;
    URI base = base("etcd-io/etcd", version);
    return new Release(
        "etcd",
        base.resolve(folder + ".tar.gz"),
        base.resolve("SHA256SUMS"),
        Map.of("etcdctl", folder + "/etcdctl", "etcdutl", folder + "/etcdutl"));
  }

  private Release release(
      String component,
      String repository,
      String tag,
      String file,
      String checksum,
      Map<String, String> entries) {
    URI base = base(repository, tag);
    return new Release(component, base.resolve(file), base.resolve(file + checksum), entries);
  }

  private URI base(String repository, String tag) {
    return URI.create(upstream.releases() + "/" + repository + "/releases/download/" + tag + "/");
  }

  /** The checksum that is published at {@code address} of the file at {@code uri}. */
  public static Checksum checksum(Downloads downloads, URI uri, URI address)
      throws IOException, InterruptedException {
    String path = uri.getPath();
    String file = path.substring(path.lastIndexOf('/') + 1);
    byte[] bytes = downloads.bytes(address, Map.of(), "the checksum of " + file);
    return Checksum.published(new String(bytes, StandardCharsets.UTF_8), file)
        .orElseThrow(() ->
            new BundleException.Unreachable(
                BundleError.UNEXPECTED_SERVER_RESPONSE,
                address.toString(),
                "the response does not contain a checksum for " + file,
                "A proxy may have responded with its own page. Open the URL in a browser to"
                    + " check."));
  }

  /**
   * Unpacks the programs of {@code release} from {@code archive}.
   *
   * @param folder where each is written under its name on a host
   */
  public static void unpack(Release release, Path archive, Path folder) throws IOException {
    Map<String, String> wanted = new HashMap<>();
    release.entries().forEach((name, entry) -> wanted.put(entry, name));
    try (InputStream file = new BufferedInputStream(Files.newInputStream(archive));
        TarArchiveInputStream tar = new TarArchiveInputStream(new GZIPInputStream(file))) {
      for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
        String name = wanted.remove(entry.getName().replaceFirst("^\\./", ""));
        if (name != null) {
          Files.copy(tar, folder.resolve(name));
        }
      }
    }
    if (!wanted.isEmpty()) {
      throw new BundleException(
          BundleError.UPSTREAM_LAYOUT_CHANGED,
          release.archive().toString(),
          "the archive does not contain " + String.join(", ", new TreeSet<>(wanted.keySet())),
          "The layout of this upstream release has changed. Report this as a bug.");
    }
  }
}
