package dev.mainstay.features.addons.charts;

import dev.mainstay.bundle.Artifact;
import dev.mainstay.bundle.Bundle;
import dev.mainstay.model.AddonSpec;
import dev.mainstay.model.storage.FileErrors;
import dev.mainstay.model.storage.YamlText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Builds a kustomization with kubectl on the control machine.
 *
 * @param kubectl a path, or a name on {@code PATH}
 * @param isAllowed false for an untrusted cluster file, because a kustomization can read any
 *     directory
 */
record Kustomize(String kubectl, boolean isAllowed) {
  private static final List<String> FILE_NAMES =
      List.of("kustomization.yaml", "kustomization.yml", "Kustomization");
  private static final String BY_HAND =
      "save the output of `kubectl kustomize` in a file, and use that file as `manifests`.";

  /** Prefers the bundle's kubectl, if it runs on this machine. */
  static Kustomize of(Bundle bundle, boolean isAllowed) {
    return new Kustomize(
        bundle
            .localProgram("kubectl")
            .filter(Artifact::hasOwnFile)
            .map(bundle::path)
            .filter(Files::isExecutable)
            .map(Path::toString)
            .orElse("kubectl"),
        isAllowed);
  }

  /** The directory to build, if {@code path} is a kustomization or contains one. */
  static Optional<Path> directory(Path path) {
    Path directory =
        FILE_NAMES.stream().anyMatch(path::endsWith)
            ? path.toAbsolutePath().resolveSibling(".")
            : path.toAbsolutePath();
    return Optional.of(directory)
        .filter(_ ->
            FILE_NAMES.stream()
                .map(directory::resolve)
                .anyMatch(file -> Files.isRegularFile(file) && !isClusterObject(file)));
  }

  /** Flux has a kind of the same name. */
  private static boolean isClusterObject(Path file) {
    try {
      return Pattern.compile("(?m)^apiVersion: *+(?!.?kustomize\\.config)")
          .matcher(YamlText.read(file))
          .find();
    } catch (IOException unreadable) {
      return false;
    }
  }

  /** Returns the manifests. */
  String build(AddonSpec addon, Path directory) throws InterruptedException {
    if (!isAllowed) {
      throw LoadAddons.invalid(
          addon,
          "the console does not build kustomizations, because they can read its files",
          "Instead, " + BY_HAND);
    }
    ProcessBuilder builder = new ProcessBuilder(kubectl, "kustomize", directory.toString());
    // Nothing could verify a remote base, so Kustomize gets neither Git nor a network.
    builder
        .environment()
        .keySet()
        .removeIf(name -> name.toUpperCase(Locale.ROOT).endsWith("_PROXY"));
    builder
        .environment()
        .putAll(
            Map.of(
                "GIT_ALLOW_PROTOCOL",
                "none",
                "HTTP_PROXY",
                "127.0.0.1:0",
                "HTTPS_PROXY",
                "127.0.0.1:0",
                "KUBERC",
                "off"));
    try {
      return LocalProgram.run(builder, "");
    } catch (LocalProgram.Failed failed) {
      throw LoadAddons.invalid(
          addon,
          "the kustomization cannot be built: " + failed.getMessage(),
          "Correct it. If it has remote bases or needs plugins, " + BY_HAND);
    } catch (IOException missing) {
      throw LoadAddons.invalid(
          addon,
          "cannot run kubectl for the kustomization: " + FileErrors.reason(missing),
          "Install kubectl on this machine, or " + BY_HAND);
    }
  }
}
