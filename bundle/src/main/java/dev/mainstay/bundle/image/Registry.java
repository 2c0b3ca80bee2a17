package dev.mainstay.bundle.image;

import dev.mainstay.bundle.BundleError;
import dev.mainstay.bundle.BundleException;
import dev.mainstay.bundle.Digests;
import dev.mainstay.bundle.Parts;
import dev.mainstay.bundle.Upstream;
import dev.mainstay.bundle.download.Checksum;
import dev.mainstay.bundle.download.Downloads;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Downloads images with the OCI distribution protocol
 * (https://github.com/opencontainers/distribution-spec/blob/main/spec.md). The registry is trusted
 * only to resolve the tag. Everything that the resulting index refers to is verified by digest.
 */
public record Registry(Downloads downloads, Upstream upstream) {
  private static final String LISTS =
      "application/vnd.oci.image.index.v1+json,"
          + "application/vnd.docker.distribution.manifest.list.v2+json";
  private static final String MANIFESTS =
      OciArchive.MANIFEST_TYPE + ",application/vnd.docker.distribution.manifest.v2+json";
  private static final String CHART = "application/vnd.cncf.helm.chart.content.v1.tar+gzip";
  private static final String SHA256 = "sha256:";

  /**
   * Downloads the image for {@code arch} and writes it as an archive.
   *
   * @param wanted the digest of the manifest to download; empty to resolve the image's tag
   * @param work for temporary files
   * @return the digest of the image's manifest
   */
  public String download(
      ImageName image,
      Optional<String> wanted,
      String arch,
      Path archive,
      Path work,
      Parts.Part part)
      throws IOException, InterruptedException {
    String name = image.repository();
    URI base = base(image);
    URI source = base.resolve("manifests/" + wanted.orElse(image.version()));
    byte[] bytes = manifest(source, wanted, LISTS + "," + MANIFESTS, "image " + name);
    JsonNode root = json(bytes, source);
    boolean hasIndex = root.has("manifests");
    if (hasIndex) {
      String digest = platform(root, arch, source);
      source = base.resolve("manifests/" + digest);
      bytes = manifest(source, Optional.of(digest), MANIFESTS, "image " + name + " for " + arch);
      root = json(bytes, source);
    }
    if (!root.path("config").isObject() || !root.path("layers").isArray()) {
      throw unexpected(
          source,
          "the response is not an image manifest: "
              + root.path("mediaType").asString("no media type"));
    }
    List<JsonNode> descriptors = new ArrayList<>();
    descriptors.add(root.path("config"));
    root.path("layers").forEach(descriptors::add);
    part.expect(descriptors.stream().mapToLong(each -> each.path("size").asLong(0)).sum());
    List<OciArchive.Blob> blobs = new ArrayList<>();
    for (JsonNode descriptor : descriptors) {
      String digest = digest(descriptor, source);
      Path file =
          downloads.file(
              base.resolve("blobs/" + SHA256 + digest),
              Checksum.sha256(digest),
              "a layer of image " + name,
              part);
      if (blobs.isEmpty() && !hasIndex) {
        String platform = platform(json(Files.readAllBytes(file), source));
        if (!platform.equals("linux/" + arch)) {
          throw platformMissing(source, arch, platform);
        }
      }
      blobs.add(new OciArchive.Blob(descriptor.path("mediaType").asString(""), digest, file));
    }
    String digest = Digests.of(bytes);
    Path manifest = work.resolve("manifest-" + digest);
    Files.write(manifest, bytes);
    OciArchive.Blob top =
        new OciArchive.Blob(
            root.path("mediaType").asString(OciArchive.MANIFEST_TYPE), digest, manifest);
    blobs.add(top);
    OciArchive.write(archive, image.aliases(), arch, top, blobs, Map.of());
    return SHA256 + digest;
  }

  /** Downloads the archive of a Helm chart that is stored in a registry. */
  public Path chart(ImageName chart, Parts.Part part) throws IOException, InterruptedException {
    URI source = base(chart).resolve("manifests/" + chart.version());
    String what = "chart " + chart.repository();
    for (JsonNode layer :
        json(manifest(source, chart.digest(), MANIFESTS, what), source).path("layers")) {
      if (layer.path("mediaType").asString("").equals(CHART)) {
        String digest = digest(layer, source);
        return downloads.file(
            base(chart).resolve("blobs/" + SHA256 + digest), Checksum.sha256(digest), what, part);
      }
    }
    throw unexpected(source, "the response is not the manifest of a Helm chart");
  }

  private URI base(ImageName image) {
    String path = image.repository().substring(image.registry().length());
    return URI.create(upstream.registry(image.registry()) + path + "/");
  }

  private byte[] manifest(URI source, Optional<String> digest, String types, String what)
      throws IOException, InterruptedException {
    byte[] bytes = downloads.bytes(source, Map.of("Accept", types), what);
    String actual = SHA256 + Digests.of(bytes);
    if (digest.isPresent() && !digest.get().equals(actual)) {
      throw new BundleException(
          BundleError.DOWNLOAD_CHECKSUM_MISMATCH,
          source.toString(),
          "the downloaded manifest has the wrong digest "
              + actual
              + " (expected "
              + digest.get()
              + ")",
          "A proxy or mirror is modifying files. Check its configuration.");
    }
    return bytes;
  }

  /** {@code linux/amd64}, from an image's configuration or a descriptor's platform. */
  static String platform(JsonNode node) {
    return node.path("os").asString("?") + "/" + node.path("architecture").asString("?");
  }

  private static String platform(JsonNode list, String arch, URI source) {
    for (JsonNode each : list.path("manifests")) {
      if (platform(each.path("platform")).equals("linux/" + arch)) {
        return SHA256 + digest(each, source);
      }
    }
    String others =
        StreamSupport.stream(list.path("manifests").spliterator(), false)
            .map(each -> platform(each.path("platform")))
            .collect(Collectors.joining(", "));
    throw platformMissing(source, arch, others);
  }

  private static BundleException platformMissing(URI source, String arch, String others) {
    return new BundleException(
        BundleError.IMAGE_PLATFORM_MISSING,
        source.toString(),
        "the image is not available for linux/" + arch + ", only for " + others,
        "Use an image that supports the CPU architecture of every host.");
  }

  private static String digest(JsonNode descriptor, URI source) {
    String digest = descriptor.path("digest").asString("");
    if (!digest.matches(SHA256 + "[0-9a-f]{64}")) {
      throw unexpected(source, "the manifest contains an invalid digest: \"" + digest + "\"");
    }
    return digest.substring(SHA256.length());
  }

  private static BundleException unexpected(URI source, String what) {
    return new BundleException(
        BundleError.UNEXPECTED_SERVER_RESPONSE, source.toString(), what, "Check the mirror.");
  }

  private static JsonNode json(byte[] bytes, URI source) {
    try {
      return JsonMapper.shared().readTree(bytes);
    } catch (JacksonException e) {
      throw new BundleException.Unreachable(
          BundleError.UNEXPECTED_SERVER_RESPONSE,
          source.toString(),
          "the registry's response is not JSON",
          "A proxy may have responded with its login page. Open the URL in a browser to check.",
          e);
    }
  }
}
