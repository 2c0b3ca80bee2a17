package dev.mainstay.operations.json;

import dev.mainstay.bundle.AddonFiles;
import dev.mainstay.bundle.Artifact;
import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.Kind;
import dev.mainstay.bundle.Manifest;
import java.nio.file.Path;
import java.util.List;

/** A bundle in the output of the {@code bundle} commands. */
public record BundleJson(
    String kubernetes, String arch, String directory, String digest, int artifacts, long bytes) {
  /** The output of {@code bundle verify}; each problem is a text that ends with its code. */
  public record Verified(int bundles, List<String> problems) {}

  /** Cached files of an add-on, in the output of {@code bundle list --addons}. */
  public record Addon(String name, String directory, List<String> images, long bytes) {
    public static Addon of(AddonFiles files) {
      return new Addon(
          files.name(),
          files.directory().toString(),
          files.artifacts().stream()
              .filter(artifact -> artifact.kind() == Kind.IMAGE)
              .map(Artifact::reference)
              .distinct()
              .toList(),
          files.artifacts().stream().mapToLong(Artifact::size).sum());
    }
  }

  /** A bundle in the cache. */
  public static BundleJson of(Bundle bundle) {
    return of(
        bundle,
        bundle.directory(),
        bundle.manifest().artifacts().stream()
            .filter(Artifact::hasOwnFile)
            .mapToLong(Artifact::size)
            .sum());
  }

  /** A bundle that was exported to {@code directory}. */
  public static BundleJson of(Bundle bundle, Path directory, long bytes) {
    Manifest manifest = bundle.manifest();
    return new BundleJson(
        manifest.kubernetes().toString(),
        manifest.arch(),
        directory.toString(),
        bundle.digest(),
        bundle.artifacts().size(),
        bytes);
  }
}
