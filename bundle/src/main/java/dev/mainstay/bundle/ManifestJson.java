package dev.mainstay.bundle;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.Message;
import dev.mainstay.model.Role;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads and writes {@code manifest.json}. The same manifest always produces the same bytes, because
 * the digest of a bundle is computed from them.
 */
final class ManifestJson {
  /** Raised when a reader of the old form could not use the new one. */
  private static final int FORMAT = 3;

  /** Had a file for each artifact. */
  private static final int SECOND = 2;

  /** Had Debian packages for hosts. */
  private static final int FIRST = 1;

  private static final JsonMapper JSON =
      JsonMapper.builder().enable(SerializationFeature.INDENT_OUTPUT).build();

  private ManifestJson() {}

  static byte[] write(Manifest manifest) {
    ObjectNode root = JSON.createObjectNode();
    root.put("format", FORMAT);
    root.put("kubernetes", manifest.kubernetes().tag());
    root.put("arch", manifest.arch());
    root.put("source", manifest.source().word());
    root.put("pins", manifest.pins());
    return write(root, manifest.artifacts());
  }

  /**
   * The manifest of {@link AddonFiles}. Its format is part of the key under which they are cached.
   */
  static byte[] write(String name, Source source, List<Artifact> artifacts) {
    return write(JSON.createObjectNode().put("name", name).put("source", source.word()), artifacts);
  }

  /**
   * The files in {@code directory}, whose manifest is {@code bytes}.
   *
   * @throws BundleException if the manifest is damaged
   */
  static AddonFiles read(byte[] bytes, Path directory) {
    try {
      JsonNode root = JSON.readTree(bytes);
      return new AddonFiles(
          directory,
          text(root, "name"),
          Source.valueOf(text(root, "source").toUpperCase(Locale.ROOT)),
          root.path("artifacts").valueStream().map(ManifestJson::artifact).toList());
    } catch (JacksonException | IllegalArgumentException e) {
      throw new BundleException(
          BundleError.BUNDLE_CORRUPTED,
          directory.toString(),
          "the list of the add-on's files is not valid: " + e.getMessage(),
          "Delete this directory, then run the same command again.",
          e);
    }
  }

  private static byte[] write(ObjectNode root, List<Artifact> all) {
    ArrayNode artifacts = root.putArray("artifacts");
    for (Artifact artifact : all) {
      ObjectNode node = artifacts.addObject();
      node.put("name", artifact.name());
      node.put("version", artifact.version());
      node.put("arch", artifact.arch());
      node.put("kind", artifact.kind().word());
      node.put("file", artifact.file());
      if (!artifact.hasOwnFile()) {
        node.put("offset", artifact.offset());
      }
      node.put("sha256", artifact.sha256());
      node.put("size", artifact.size());
      node.put("destination", artifact.destination());
      ArrayNode roles = node.putArray("roles");
      artifact.roles().forEach(role -> roles.add(role.word()));
      node.put("origin", artifact.origin());
    }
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
      JsonNode root = JSON.readTree(bytes);
      int format = root.path("format").asInt(0);
      if (format != FORMAT && format != SECOND && format != FIRST) {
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
      List<Artifact> artifacts = new ArrayList<>();
      for (JsonNode node : root.path("artifacts")) {
        artifacts.add(artifact(node));
      }
      String version = text(root, "kubernetes");
      return new Manifest(
          KubernetesVersion.parse(version)
              .orElseThrow(() -> new IllegalArgumentException("not a version: " + version)),
          text(root, "arch"),
          Source.valueOf(text(root, "source").toUpperCase(Locale.ROOT)),
          text(root, "pins"),
          artifacts);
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

  private static Artifact artifact(JsonNode node) {
    Set<Role> roles = EnumSet.noneOf(Role.class);
    for (JsonNode role : node.path("roles")) {
      roles.add(Role.valueOf(role.asString().toUpperCase(Locale.ROOT)));
    }
    return new Artifact(
        text(node, "name"),
        text(node, "version"),
        text(node, "arch"),
        text(node, "sha256"),
        node.path("size").asLong(-1),
        text(node, "origin"),
        Kind.valueOf(text(node, "kind").toUpperCase(Locale.ROOT)),
        text(node, "file"),
        node.path("offset").asLong(0),
        text(node, "destination"),
        roles);
  }

  private static String text(JsonNode node, String key) {
    JsonNode value = node.path(key);
    if (!value.isString()) {
      throw new IllegalArgumentException("the key \"" + key + "\" is missing or is not a string");
    }
    return value.asString();
  }
}
