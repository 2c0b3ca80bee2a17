package dev.mainstay.cluster.plan;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.bundle.Artifact;
import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.Kind;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;

/** Finds the images that a plan cannot do without. */
public final class BundleImages {
  private BundleImages() {}

  /** The reference of the image whose last path segment is {@code name}. */
  public static String require(Bundle bundle, String name) {
    return bundle.manifest().artifacts().stream()
        .filter(artifact -> artifact.kind() == Kind.IMAGE && artifact.name().endsWith("/" + name))
        .map(Artifact::reference)
        .findFirst()
        .orElseThrow(() ->
            new Failure.Failed(
                PlanError.BUNDLE_IMAGE_ABSENT,
                "the bundle in " + bundle.directory() + " has no " + name + " image",
                Message.of(
                    "Rebuild the bundle with %s.",
                    mainstay("bundle build --kubernetes " + bundle.manifest().kubernetes()))));
  }
}
