package dev.mainstay.bundle;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.Message;
import dev.mainstay.model.Role;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DatabindException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * Reads and writes {@code manifest.json}. The same manifest always produces the same bytes, because
 * the digest of a bundle is computed from them.
 */
final class ManifestJson {
  /** Format 1 had Debian packages for hosts, and format 2 had a file for each artifact. */
  private static final int FORMAT = 3;

  private record Header(int format) {}

  private record OfBundle(
      int format,
      String kubernetes,
      String arch,
      Source source,
      String pins,
      List<Artifact> artifacts) {}

  private record OfAddon(String name, Source source, List<Artifact> artifacts) {}

  /** The JSON form of an {@link Artifact}. */
  @JsonPropertyOrder({
    "name",
    "version",
    "arch",
    "kind",
    "file",
    "offset",
    "sha256",
    "size",
    "destination",
    "roles",
    "origin"
  })
  interface ArtifactForm {
    @JsonInclude(JsonInclude.Include.NON_DEFAULT)
    long offset();

    @JsonProperty(required = true)
    long size();
  }

  interface WordForm {
    @JsonValue
    String word();
  }

  private static final JsonMapper JSON =
      JsonMapper.builder()
          .enable(SerializationFeature.INDENT_OUTPUT)
          .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
          .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
          .addMixIn(Artifact.class, ArtifactForm.class)
          .addMixIn(Kind.class, WordForm.class)
          .addMixIn(Role.class, WordForm.class)
          .addMixIn(Source.class, WordForm.class)
          .build();

  private ManifestJson() {}

  static byte[] write(Manifest manifest) {
    return bytes(
        new OfBundle(
            FORMAT,
            manifest.kubernetes().tag(),
            manifest.arch(),
            manifest.source(),
            manifest.pins(),
            manifest.artifacts()));
  }

  /**
   * The manifest of {@link AddonFiles}. Its format is part of the key under which they are cached.
   */
  static byte[] write(String name, Source source, List<Artifact> artifacts) {
    return bytes(new OfAddon(name, source, artifacts));
  }

  /**
   * The files in {@code directory}, whose manifest is {@code bytes}.
   *
   * @throws BundleException if the manifest is damaged
   */
  static AddonFiles read(byte[] bytes, Path directory) {
    try {
      OfAddon addon = parse(bytes, OfAddon.class);
      return new AddonFiles(directory, addon.name(), addon.source(), addon.artifacts());
    } catch (JacksonException | IllegalArgumentException e) {
      throw new BundleException(
          BundleError.BUNDLE_CORRUPTED,
          directory.toString(),
          "the list of the add-on's files is not valid: " + e.getMessage(),
          "Delete this directory, then run the same command again.",
          e);
    }
  }

  private static byte[] bytes(Record root) {
    return (JSON.writeValueAsString(root).replace("\r\n", "\n") + "\n")
        .getBytes(StandardCharsets.UTF_8);
  }

  /**
   * The manifest in {@code bytes}.
   *
   * @param where names the file in errors
   * @throws BundleException when they are no manifest, or one of a newer Mainstay
   */
  static Manifest read(byte[] bytes, String where) {
    try {
      int format = parse(bytes, Header.class).format();
      if (format < 1 || format > FORMAT) {
        throw new BundleException(
            BundleError.BUNDLE_FORMAT_UNSUPPORTED,
            where,
            "the bundle has format "
                + format
                + ", but this Mainstay release reads only formats up to "
                + FORMAT,
            Message.of(
                "Use the Mainstay release that created the bundle, or run %s to recreate it.",
                mainstay("bundle build")));
      }
      OfBundle bundle = parse(bytes, OfBundle.class);
      String version = bundle.kubernetes();
      return new Manifest(
          KubernetesVersion.parse(version)
              .orElseThrow(() -> new IllegalArgumentException("not a version: " + version)),
          bundle.arch(),
          bundle.source(),
          bundle.pins(),
          bundle.artifacts());
    } catch (JacksonException | IllegalArgumentException e) {
      throw new BundleException(
          BundleError.BUNDLE_CORRUPTED,
          where,
          "the file is not a valid bundle manifest: " + String.valueOf(e.getMessage()),
          Message.of(
              "Delete the bundle's directory, then run %s to recreate the bundle.",
              mainstay("bundle build")),
          e);
    }
  }

  private static <T> T parse(byte[] bytes, Class<T> type) {
    try {
      return Optional.ofNullable(JSON.readValue(bytes, type))
          .orElseThrow(() -> new IllegalArgumentException("it is empty"));
    } catch (DatabindException e) {
      // Jackson's own message names Java classes.
      if (e.getCause() instanceof IllegalArgumentException invalid) {
        throw invalid;
      }
      String key = e.getPath().isEmpty() ? null : e.getPath().getLast().getPropertyName();
      throw new IllegalArgumentException(
          (key == null ? "a value" : "the key \"" + key + "\"") + " is missing or invalid", e);
    }
  }
}
