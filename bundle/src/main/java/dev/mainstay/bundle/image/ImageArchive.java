package dev.mainstay.bundle.image;

import dev.mainstay.bundle.BundleError;
import dev.mainstay.bundle.BundleException;
import dev.mainstay.model.storage.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Reads a user's image archive: an OCI image layout, or the output of {@code docker save}. Each
 * image can then be written as an archive of its own, in the form that hosts import.
 */
public record ImageArchive(Path archive, Path work, ArchiveFiles files) {
  private static final String EXPORT =
      "Create the archive with `docker save -o FILE NAME:TAG`, or with `podman save --format"
          + " oci-archive -o FILE NAME:TAG`.";

  /** Marks an attestation or a signature, which has no name. */
  private static final String SUBJECT_ANNOTATION = "io.containerd.manifest.subject";

  /**
   * One image of the archive for one platform.
   *
   * @param platform such as {@code linux/amd64}
   */
  public record Image(
      ImageName name, String platform, OciArchive.Blob manifest, List<OciArchive.Blob> content) {
    public Image {
      content = List.copyOf(content);
    }

    /** The digest of its manifest, with the prefix {@code sha256:}. */
    public String digest() {
      return "sha256:" + manifest.digest();
    }

    /** Writes an archive with only this image. The same image always produces the same bytes. */
    public void write(Path file) throws IOException {
      String arch = platform.substring(platform.indexOf('/') + 1);
      List<OciArchive.Blob> blobs = Stream.concat(Stream.of(manifest), content.stream()).toList();
      OciArchive.write(file, name.aliases(), arch, manifest, blobs, Map.of());
    }
  }

  /**
   * The images of {@code archive}; never empty. They can be written as long as {@code work} exists.
   *
   * @param work an empty directory with room for the unpacked archive
   * @throws BundleException if the file is not an image archive, or if an image has no name
   */
  public static List<Image> read(Path archive, Path work) throws IOException {
    ArchiveFiles files;
    try {
      files = new ArchiveFiles(archive, work);
    } catch (IOException | IllegalArgumentException e) {
      if (String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT).contains("no space left")) {
        throw e;
      }
      throw invalid(archive, "cannot read the file as a tar archive: " + FileErrors.reason(e));
    }
    List<Image> images = new ImageArchive(archive, work, files).images();
    if (images.isEmpty()) {
      throw invalid(archive, "the file contains no image");
    }
    return images;
  }

  /** An error that says how to create a valid archive. */
  public static BundleException invalid(Path archive, String what) {
    return new BundleException(BundleError.IMAGE_ARCHIVE_INVALID, archive.toString(), what, EXPORT);
  }

  private List<Image> images() throws IOException {
    List<JsonNode> entries = new ArrayList<>();
    Optional<OciArchive.Blob> index = files.find("index.json", "");
    if (index.isPresent()) {
      json(index.get()).path("manifests").forEach(entries::add);
    }
    entries.removeIf(entry -> entry.path("annotations").has(SUBJECT_ANNOTATION));
    Optional<OciArchive.Blob> docker = files.find("manifest.json", "");
    List<Image> images = new ArrayList<>();
    if (docker.isPresent() && entries.stream().allMatch(entry -> nameIn(entry).isEmpty())) {
      for (JsonNode entry : json(docker.get())) {
        images.addAll(savedByDocker(entry));
      }
      return images;
    }
    for (JsonNode entry : entries) {
      ImageName name = parse(nameIn(entry).orElseThrow(this::unnamed));
      List<Image> platforms = inLayout(name, entry);
      if (platforms.isEmpty()) {
        throw invalid(archive, "the file does not contain the manifest of " + name);
      }
      images.addAll(platforms);
    }
    return images;
  }

  /** The standard annotation often has only a tag, which is not a name. */
  private static Optional<String> nameIn(JsonNode entry) {
    JsonNode annotations = entry.path("annotations");
    return Stream.of(OciArchive.NAME_ANNOTATION, OciArchive.REF_ANNOTATION)
        .map(annotation -> annotations.path(annotation).asString(""))
        .filter(name -> name.contains("/") || name.contains(":"))
        .findFirst();
  }

  /** An index usually lists more platforms than the archive contains. */
  private List<Image> inLayout(ImageName name, JsonNode descriptor) throws IOException {
    Optional<OciArchive.Blob> found = find(descriptor);
    if (found.isEmpty()) {
      return List.of();
    }
    JsonNode manifest = json(found.get());
    if (manifest.has("manifests")) {
      List<Image> images = new ArrayList<>();
      for (JsonNode child : manifest.path("manifests")) {
        images.addAll(inLayout(name, child));
      }
      return List.copyOf(images);
    }
    List<OciArchive.Blob> content = new ArrayList<>();
    for (JsonNode part :
        Stream.concat(Stream.of(manifest.path("config")), manifest.path("layers").valueStream())
            .toList()) {
      content.add(find(part).orElseThrow(() -> incomplete(part.path("digest").asString(""))));
    }
    return List.of(
        new Image(name, Registry.platform(json(content.getFirst())), found.get(), content));
  }

  private Optional<OciArchive.Blob> find(JsonNode descriptor) {
    String digest = descriptor.path("digest").asString("");
    Optional<OciArchive.Blob> blob =
        files.find(
            "blobs/" + digest.replace(':', '/'),
            descriptor.path("mediaType").asString(OciArchive.MANIFEST_TYPE));
    if (blob.isPresent() && !digest.equals("sha256:" + blob.get().digest())) {
      throw invalid(archive, "the file is damaged: a blob does not match its digest " + digest);
    }
    return blob;
  }

  private List<Image> savedByDocker(JsonNode entry) throws IOException {
    if (entry.path("RepoTags").isEmpty()) {
      throw unnamed();
    }
    OciArchive.Blob config = require(entry.path("Config"), OciArchive.CONFIG_TYPE);
    List<OciArchive.Blob> layers = new ArrayList<>();
    for (JsonNode layer : entry.path("Layers")) {
      layers.add(require(layer, ArchiveFiles.layerType(require(layer, "").file())));
    }
    OciArchive.Blob manifest =
        OciArchive.blob(
            OciArchive.MANIFEST_TYPE,
            OciArchive.manifest(config, layers),
            Files.createTempFile(work, "", ""));
    String platform = Registry.platform(json(config));
    layers.add(config);
    return entry
        .path("RepoTags")
        .valueStream()
        .map(tag -> new Image(parse(tag.asString("")), platform, manifest, layers))
        .toList();
  }

  private OciArchive.Blob require(JsonNode path, String type) {
    return files.find(path.asString(""), type).orElseThrow(() -> incomplete(path.asString("")));
  }

  private ImageName parse(String name) {
    return ImageName.parse(name)
        .orElseThrow(() -> invalid(archive, "the image name \"" + name + "\" is not valid"));
  }

  private JsonNode json(OciArchive.Blob blob) {
    try {
      return JsonMapper.shared().readTree(blob.file());
    } catch (JacksonException e) {
      throw invalid(archive, "a manifest in the file is not JSON: " + e.getOriginalMessage());
    }
  }

  private BundleException unnamed() {
    return invalid(archive, "an image in the file has no name, so no pod could refer to it");
  }

  private BundleException incomplete(String part) {
    return invalid(archive, "the file is incomplete: " + part + " is missing");
  }
}
