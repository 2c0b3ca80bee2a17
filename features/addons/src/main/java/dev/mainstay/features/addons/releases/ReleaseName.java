package dev.mainstay.features.addons.releases;

import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.model.AddonSpec;
import dev.mainstay.model.Failure;
import java.util.Optional;

/** Identifies a Helm release. */
public record ReleaseName(String namespace, String name) {
  public static ReleaseName of(AddonSpec addon) {
    return new ReleaseName(addon.namespace(), addon.name());
  }

  /** The release that Helm has recorded as the owner of a live object. */
  public static Optional<ReleaseName> ownerOf(KubeObject live) {
    return Optional.of(
            new ReleaseName(
                live.annotation("meta.helm.sh/release-namespace"),
                live.annotation("meta.helm.sh/release-name")))
        .filter(owner -> !owner.name.isEmpty());
  }

  public boolean owns(KubeObject live) {
    return ownerOf(live).filter(this::equals).isPresent();
  }

  @Override
  public String toString() {
    return namespace + "/" + name;
  }

  /** The failure of a step that would have to do more than its plan shows. */
  public Failure outdatedPlan(String why) {
    return new Failure.Failed(
        ChartError.ADDON_PLAN_OUTDATED,
        "the plan for the add-on " + name + " is outdated, because " + why,
        "The release was not changed. Run the same command again to get a new plan.");
  }
}
