package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.bundle.Artifact;
import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.Digests;
import dev.mainstay.bundle.Kind;
import dev.mainstay.bundle.Pins;
import dev.mainstay.bundle.addons.CachedAddons;
import dev.mainstay.model.KubernetesVersion;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/**
 * Publishes a built bundle the way upstream publishes its releases, as another patch version. Each
 * upstream host becomes a directory. The file names are spelled out here, independently of the code
 * that fetches them.
 */
final class UpstreamRelease {
  private final Bundle built;
  private final KubernetesVersion version;
  private final Path root;
  private final Pins pins;
  private final String arch;

  /** {@code version} must have as many characters as the version of {@code built}. */
  UpstreamRelease(Bundle built, KubernetesVersion version, Path root) {
    assertThat(version.tag()).hasSameSizeAs(built.manifest().kubernetes().tag());
    this.built = built;
    this.version = version;
    this.root = root;
    this.pins = Pins.of(version);
    this.arch = built.manifest().arch();
  }

  void write() throws IOException {
    for (String name : List.of("kubeadm", "kubelet", "kubectl")) {
      byte[] binary = renumbered(binary(name));
      String path = "dl.k8s.io/%s/bin/linux/%s/%s".formatted(version.tag(), arch, name);
      Files.write(file(path), binary);
      Files.writeString(file(path + ".sha256"), Digests.of(binary));
    }
    Path runc = Files.write(asset("opencontainers/runc", "runc", "runc." + arch), binary("runc"));
    checksum(runc, "runc.sha256sum", "SHA-256");
    archives();
    Bundle withPacks = CachedAddons.ofUser(System.getenv()).extendForFailover(built);
    for (Artifact image : withPacks.addonArtifacts()) {
      if (image.name().endsWith("/kube-router")) {
        new UpstreamImage(withPacks, image, bytes -> bytes, root.resolve(image.name()))
            .write("v2.11.1");
      }
    }
    built.manifest().artifacts().parallelStream()
        .filter(artifact -> artifact.kind() == Kind.IMAGE)
        .forEach(image -> {
          try {
            new UpstreamImage(built, image, this::renumbered, root.resolve(image.name()))
                .write(image.version().replace(built.manifest().kubernetes().tag(), version.tag()));
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  private void archives() throws IOException {
    Path containerd =
        archive(
            asset("containerd/containerd", "containerd", "containerd-static-@V@-linux-@A@.tar.gz"),
            List.of("containerd", "containerd-shim-runc-v2", "ctr"),
            name -> "bin/" + name);
    checksum(containerd, containerd.getFileName() + ".sha256sum", "SHA-256");

    Path crictl =
        archive(
            asset("kubernetes-sigs/cri-tools", "crictl", "crictl-v@V@-linux-@A@.tar.gz"),
            List.of("crictl"),
            name -> name);
    Files.writeString(Path.of(crictl + ".sha256"), Digests.of(crictl) + "\n");

    Path plugins =
        archive(
            asset("containernetworking/plugins", "cni-plugins", "cni-plugins-linux-@A@-v@V@.tgz"),
            built.manifest().artifacts().stream()
                .filter(artifact -> artifact.destination().startsWith("/opt/cni/bin/"))
                .map(Artifact::name)
                .filter(name -> !name.equals("flannel"))
                .toList(),
            name -> "./" + name);
    checksum(plugins, plugins.getFileName() + ".sha256", "SHA-256");

    String shortTag = ("v" + pins.release("cni-flannel")).substring(0, 6);
    Path flannel =
        archive(
            asset(
                "flannel-io/cni-plugin",
                "cni-flannel",
                "cni-plugin-flannel-linux-@A@-" + shortTag + ".tgz"),
            List.of("flannel"),
            name -> name + "-" + arch);
    checksum(flannel, flannel.getFileName() + ".sha512", "SHA-512");

    Path etcd =
        archive(
            asset("etcd-io/etcd", "etcd", "etcd-v@V@-linux-@A@.tar.gz"),
            List.of("etcdctl", "etcdutl"),
            name -> "etcd-v%s-linux-%s/%s".formatted(pins.release("etcd"), arch, name));
    checksum(etcd, "SHA256SUMS", "SHA-256");
  }

  /** The linker stored the version as a plain string, so the binary now reports the new one. */
  private byte[] renumbered(byte[] binary) {
    return new String(binary, StandardCharsets.ISO_8859_1)
        .replace(built.manifest().kubernetes().tag(), version.tag())
        .getBytes(StandardCharsets.ISO_8859_1);
  }

  private byte[] binary(String name) throws IOException {
    Artifact artifact =
        built.manifest().artifacts().stream()
            .filter(one -> one.name().equals(name))
            .findFirst()
            .orElseThrow();
    try (InputStream in = built.read(artifact)) {
      return in.readAllBytes();
    }
  }

  /** In {@code name}, {@code @V@} stands for the version and {@code @A@} for the architecture. */
  private Path asset(String repository, String component, String name) throws IOException {
    return file(
        "github.com/%s/releases/download/v@V@/%s"
            .formatted(repository, name)
            .replace("@V@", pins.release(component))
            .replace("@A@", arch));
  }

  private Path file(String path) throws IOException {
    Path file = root.resolve(path);
    Files.createDirectories(file.getParent());
    return file;
  }

  private Path archive(Path file, List<String> binaries, UnaryOperator<String> entryName)
      throws IOException {
    try (TarArchiveOutputStream tar = new TarArchiveOutputStream(gzip(file))) {
      for (String name : binaries) {
        add(tar, new TarArchiveEntry(entryName.apply(name)), binary(name));
      }
    }
    return file;
  }

  static void add(TarArchiveOutputStream tar, TarArchiveEntry entry, byte[] content)
      throws IOException {
    entry.setSize(content.length);
    tar.putArchiveEntry(entry);
    tar.write(content);
    tar.closeArchiveEntry();
  }

  static OutputStream gzip(Path file) throws IOException {
    return new GZIPOutputStream(Files.newOutputStream(file), 1 << 16) {
      {
        def.setLevel(Deflater.BEST_SPEED);
      }
    };
  }

  /** Writes the file {@code name} beside {@code file}, in the format of sha256sum. */
  private static void checksum(Path file, String name, String algorithm) throws IOException {
    byte[] digest = Digests.digest(algorithm).digest(Files.readAllBytes(file));
    Files.writeString(
        file.resolveSibling(name),
        HexFormat.of().formatHex(digest) + "  " + file.getFileName() + "\n");
  }
}
