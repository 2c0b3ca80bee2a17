package dev.mainstay.e2e;

import dev.mainstay.bundle.Artifact;
import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.Digests;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.compressors.gzip.GzipCompressorInputStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Mutable: converts one built image into the form that upstream's registries serve.
 *
 * <ul>
 *   <li>A Docker manifest list points to a Docker manifest with gzip layers.
 *   <li>The entry point of the Kubernetes images is {@code /go-runner}.
 *   <li>CoreDNS runs as a non-root user, and binds port 53 through a file capability.
 * </ul>
 */
final class UpstreamImage {
  static final int NONROOT = 65532;

  private static final JsonMapper JSON = JsonMapper.shared();
  private static final String DOCKER = "application/vnd.docker.";
  private static final String MANIFEST = DOCKER + "distribution.manifest.v2+json";

  /** What {@code setcap cap_net_bind_service=+ep} stores: struct vfs_cap_data, revision 2. */
  private static final String NET_BIND_SERVICE = "\1\0\0\2" + "\0\4\0\0" + "\0".repeat(12);

  private final Artifact image;
  private final UnaryOperator<byte[]> renumber;
  private final Path repository;
  private final Map<String, byte[]> archive = new HashMap<>();
  private final ArrayNode layers = JSON.createArrayNode();
  private final ArrayNode diffIds = JSON.createArrayNode();

  private interface LayerContent {
    void write(TarArchiveOutputStream tar) throws IOException;
  }

  /**
   * Reads the image from the bundle.
   *
   * @param renumber changes the version in a Kubernetes binary
   * @param repository gets the directories {@code blobs} and {@code manifests}
   */
  UpstreamImage(Bundle built, Artifact image, UnaryOperator<byte[]> renumber, Path repository)
      throws IOException {
    this.image = image;
    this.renumber = renumber;
    this.repository = repository;
    try (TarArchiveInputStream tar = new TarArchiveInputStream(built.read(image))) {
      for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
        archive.put(entry.getName(), tar.readAllBytes());
      }
    }
  }

  void write(String tag) throws IOException {
    Files.createDirectories(repository.resolve("blobs"));
    Files.createDirectories(repository.resolve("manifests"));
    JsonNode index = JSON.readTree(Objects.requireNonNull(archive.get("index.json")));
    JsonNode built = JSON.readTree(blob(index.path("manifests").path(0)));
    for (JsonNode layer : built.path("layers")) {
      addLayer(tar -> copy(blob(layer), tar));
    }
    ObjectNode config = (ObjectNode) JSON.readTree(blob(built.path("config")));
    if (image.name().startsWith("registry.k8s.io/kube-")) {
      // kubeadm's manifests name their own command. A pod that used this entry point would fail.
      config.withObject("config").putArray("Entrypoint").add("/go-runner");
    } else if (image.name().endsWith("/coredns")) {
      config.withObject("config").put("User", "nonroot:nonroot");
      addLayer(UpstreamImage::addNonrootUser);
    }
    config.withObject("rootfs").set("diff_ids", diffIds);
    config.remove("history");

    ObjectNode manifest =
        JSON.createObjectNode().put("schemaVersion", 2).put("mediaType", MANIFEST);
    manifest.set("config", store("blobs", DOCKER + "container.image.v1+json", config));
    manifest.set("layers", layers);
    ObjectNode list =
        JSON.createObjectNode()
            .put("schemaVersion", 2)
            .put("mediaType", DOCKER + "distribution.manifest.list.v2+json");
    list.putArray("manifests")
        .add(platform(descriptor(MANIFEST, "0".repeat(64), 1), "s390x"))
        .add(platform(store("manifests", MANIFEST, manifest), image.arch()));
    Files.write(repository.resolve("manifests/" + tag), JSON.writeValueAsBytes(list));
  }

  private byte[] blob(JsonNode descriptor) {
    return Objects.requireNonNull(
        archive.get("blobs/" + descriptor.path("digest").asString("").replace(':', '/')));
  }

  private void copy(byte[] layer, TarArchiveOutputStream out) throws IOException {
    InputStream bytes = new ByteArrayInputStream(layer);
    // The layers of a downloaded bundle are compressed.
    boolean isGzip = GzipCompressorInputStream.matches(layer, layer.length);
    try (TarArchiveInputStream in =
        new TarArchiveInputStream(isGzip ? new GzipCompressorInputStream(bytes) : bytes)) {
      for (TarArchiveEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
        String name = entry.getName();
        if (name.equals("coredns") || name.equals("usr/local/bin/kube-apiserver")) {
          entry.addPaxHeader("SCHILY.xattr.security.capability", NET_BIND_SERVICE);
        }
        byte[] content = in.readAllBytes();
        UpstreamRelease.add(
            out, entry, name.startsWith("usr/local/bin/kube-") ? renumber.apply(content) : content);
      }
    }
  }

  private static void addNonrootUser(TarArchiveOutputStream tar) throws IOException {
    UpstreamRelease.add(tar, new TarArchiveEntry("etc/"), new byte[0]);
    UpstreamRelease.add(
        tar,
        new TarArchiveEntry("etc/passwd"),
        "nonroot:x:%1$d:%1$d::/:/sbin/nologin\n"
            .formatted(NONROOT)
            .getBytes(StandardCharsets.UTF_8));
    UpstreamRelease.add(
        tar,
        new TarArchiveEntry("etc/group"),
        "nonroot:x:%d:\n".formatted(NONROOT).getBytes(StandardCharsets.UTF_8));
  }

  private void addLayer(LayerContent content) throws IOException {
    Path file = repository.resolve("layer");
    MessageDigest uncompressed = Digests.sha256();
    try (TarArchiveOutputStream tar =
        new TarArchiveOutputStream(
            new BufferedOutputStream(
                new DigestOutputStream(UpstreamRelease.gzip(file), uncompressed), 1 << 16))) {
      tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
      content.write(tar);
    }
    diffIds.add("sha256:" + Digests.hex(uncompressed));
    String digest = Digests.of(file);
    layers.add(descriptor(DOCKER + "image.rootfs.diff.tar.gzip", digest, Files.size(file)));
    Files.move(file, repository.resolve("blobs/sha256:" + digest));
  }

  private ObjectNode store(String directory, String type, JsonNode document) throws IOException {
    byte[] bytes = JSON.writeValueAsBytes(document);
    Files.write(repository.resolve(directory + "/sha256:" + Digests.of(bytes)), bytes);
    return descriptor(type, Digests.of(bytes), bytes.length);
  }

  private static ObjectNode descriptor(String type, String digest, long size) {
    return JSON.createObjectNode()
        .put("mediaType", type)
        .put("size", size)
        .put("digest", "sha256:" + digest);
  }

  private static ObjectNode platform(ObjectNode descriptor, String arch) {
    descriptor.putObject("platform").put("architecture", arch).put("os", "linux");
    return descriptor;
  }
}
