package dev.mainstay.bundle.addons;

import dev.mainstay.bundle.AddonCache;
import dev.mainstay.bundle.AddonFiles;
import dev.mainstay.bundle.Artifact;
import dev.mainstay.bundle.BundleError;
import dev.mainstay.bundle.BundleException;
import dev.mainstay.bundle.Digests;
import dev.mainstay.bundle.Kind;
import dev.mainstay.bundle.Source;
import dev.mainstay.bundle.Upstream;
import dev.mainstay.bundle.download.LocalRegistry;
import dev.mainstay.bundle.image.ImageArchive;
import dev.mainstay.bundle.image.ImageName;
import dev.mainstay.model.AddonSpec;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.ImageSource;
import dev.mainstay.model.UpstreamSpec;
import dev.mainstay.model.storage.FileErrors;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Provides the images that add-ons list, from registries and from archives.
 *
 * @param hasTemporaryArchives whether archives are copies whose path and time differ in each run
 */
record UserImages(AddonStore store, Upstream upstream, boolean hasTemporaryArchives) {
  /** Increase this when the same source produces different files. */
  private static final int RECIPE = 1;

  /** An image for one architecture, and the key of the cluster file that lists it. */
  record Listed(String key, Artifact artifact, Path directory) {
    boolean hasName(Artifact other) {
      return other.kind() == Kind.IMAGE
          && other.arch().equals(artifact.arch())
          && other.reference().equals(artifact.reference());
    }
  }

  /**
   * The images of {@code addons}, once for each of {@code architectures}.
   *
   * @throws BundleException if one is missing for an architecture, or if two different images have
   *     the same name
   */
  List<Listed> of(List<AddonSpec> addons, List<Architecture> architectures) {
    List<Listed> all = new ArrayList<>();
    for (AddonSpec addon : addons) {
      String key = addon.key() + ".images";
      for (ImageSource source : addon.images()) {
        List<AddonFiles> entries =
            switch (source) {
              case ImageSource.Archive archive -> List.of(read(key, archive.path()));
              case ImageSource.Reference reference ->
                  architectures.stream()
                      .map(architecture -> pull(key, reference, architecture))
                      .toList();
            };
        for (AddonFiles entry : entries) {
          entry.artifacts().forEach(image -> add(all, new Listed(key, image, entry.directory())));
        }
      }
    }
    // Several archives may provide one image, each for another architecture.
    all.forEach(image -> requireArchitectures(image, all, architectures));
    List<String> words = architectures.stream().map(Architecture::word).toList();
    return all.stream().filter(image -> words.contains(image.artifact().arch())).toList();
  }

  private static void add(List<Listed> all, Listed image) {
    Optional<Listed> earlier =
        all.stream().filter(other -> other.hasName(image.artifact())).findFirst();
    if (earlier.isEmpty()) {
      all.add(image);
    } else if (!earlier.get().artifact().origin().equals(image.artifact().origin())) {
      throw new BundleException(
          BundleError.IMAGE_NAME_CONFLICT,
          image.key(),
          "two different images have the name %s; the other one is in %s"
              .formatted(image.artifact().reference(), earlier.get().key()),
          "Remove one of them, or give it another tag.");
    }
  }

  private static void requireArchitectures(
      Listed image, List<Listed> all, List<Architecture> needed) {
    String reference = image.artifact().reference();
    List<String> available =
        all.stream()
            .map(Listed::artifact)
            .filter(other -> other.reference().equals(reference))
            .map(other -> "linux/" + other.arch())
            .toList();
    for (Architecture architecture : needed) {
      if (!available.contains("linux/" + architecture)) {
        throw platformMissing(image.key(), reference, "linux/" + architecture, available);
      }
    }
  }

  private static BundleException platformMissing(
      String key, String image, String needed, List<String> available) {
    return new BundleException(
        BundleError.IMAGE_PLATFORM_MISSING,
        key,
        "the archive contains %s for %s, but the hosts need %s"
            .formatted(image, String.join(", ", available), needed),
        "Build the image for the hosts, for example with the option `--platform` of `docker"
            + " build`.");
  }

  private AddonFiles pull(String key, ImageSource.Reference source, Architecture architecture) {
    ImageName name =
        ImageName.parse(source.reference())
            .orElseThrow(() ->
                new BundleException(
                    BundleError.IMAGE_NAME_INVALID,
                    key,
                    "\"" + source.reference() + "\" is not a valid image name",
                    "Write the name as in a pod, for example registry.example.com/team/app:1.2. The"
                        + " repository must be in lower case."));
    return store.get(
        new AddonCache.Key("image-" + AddonCache.Key.digest(RECIPE, name), architecture.word()),
        "image " + name + " for " + architecture,
        Source.FETCH,
        draft -> {
          Upstream from = registryOf(key, name.registry(), source.login());
          store.download(
              draft,
              from,
              (_, downloads) ->
                  new PackFetch(from, downloads, draft)
                      .image(name, architecture, AddonDraft.ALL_NODES));
        });
  }

  /** The credentials of an image are for its own registry, so they must not reach a mirror. */
  private Upstream registryOf(String key, String host, Optional<UpstreamSpec.Login> login)
      throws InterruptedException {
    if (login.isEmpty() && upstream.hasRegistryMirror(host)) {
      return upstream;
    }
    URI url =
        LocalRegistry.usesPlainHttp(host)
            ? URI.create("http://" + host)
            : Upstream.registryServer(host);
    return upstream.only(new Upstream.DirectRegistry(url, key, login));
  }

  /** Reads an archive again only if its size or its modification time has changed. */
  private AddonFiles read(String key, Path path) {
    Path archive = path.toAbsolutePath().normalize();
    BasicFileAttributes attributes;
    String content;
    try {
      attributes = Files.readAttributes(archive, BasicFileAttributes.class);
      content = hasTemporaryArchives && attributes.isRegularFile() ? Digests.of(archive) : "";
    } catch (IOException e) {
      throw ImageArchive.invalid(
          archive, "cannot read the file that " + key + " lists: " + FileErrors.reason(e));
    }
    if (!attributes.isRegularFile()) {
      throw ImageArchive.invalid(archive, "this path in " + key + " is not a file");
    }
    AddonCache.Key entry =
        hasTemporaryArchives
            ? new AddonCache.Key(
                "archive-" + AddonCache.Key.digest(content), AddonCache.Key.digest(RECIPE))
            : new AddonCache.Key(
                "archive-" + AddonCache.Key.digest(archive),
                AddonCache.Key.digest(RECIPE, attributes.size(), attributes.lastModifiedTime()));
    return store.get(
        entry,
        "images in " + archive,
        Source.BUILD,
        draft -> {
          store.cache().deleteOthers(entry);
          split(key, ImageArchive.read(archive, draft.scratch()), draft);
        });
  }

  private static void split(String key, List<ImageArchive.Image> images, AddonDraft draft)
      throws IOException, InterruptedException {
    for (ImageName name : images.stream().map(ImageArchive.Image::name).distinct().toList()) {
      List<ImageArchive.Image> platforms =
          images.stream().filter(image -> image.name().equals(name)).toList();
      boolean isUsable = false;
      for (Architecture architecture : Architecture.values()) {
        Optional<ImageArchive.Image> found =
            platforms.stream()
                .filter(image -> image.platform().equals("linux/" + architecture))
                .findFirst();
        if (found.isPresent()) {
          isUsable = true;
          draft.addImage(
              name,
              architecture,
              AddonDraft.ALL_NODES,
              (file, _) -> {
                found.get().write(file);
                return name.repository() + "@" + found.get().digest();
              });
        }
      }
      if (!isUsable) {
        throw platformMissing(
            key,
            name.toString(),
            "linux/amd64 or linux/arm64",
            platforms.stream().map(ImageArchive.Image::platform).toList());
      }
    }
  }
}
