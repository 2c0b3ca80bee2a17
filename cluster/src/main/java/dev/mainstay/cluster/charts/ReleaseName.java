package dev.mainstay.cluster.charts;

import dev.mainstay.cluster.objects.KubeObject;
import dev.mainstay.model.AddonSpec;
import java.util.Optional;

/** Identifies a Helm release. */
public record ReleaseName(String namespace, String name) {
  static ReleaseName of(AddonSpec addon) {
    return new ReleaseName(addon.namespace(), addon.name());
  }

  /** The release that Helm has recorded as the owner of a live object. */
  static Optional<ReleaseName> ownerOf(KubeObject live) {
    return Optional.of(
            new ReleaseName(
                live.annotation("meta.helm.sh/release-namespace"),
                live.annotation("meta.helm.sh/release-name")))
        .filter(owner -> !owner.name.isEmpty());
  }

  boolean owns(KubeObject live) {
    return ownerOf(live).filter(this::equals).isPresent();
  }

  @Override
  public String toString() {
    return namespace + "/" + name;
  }
}
