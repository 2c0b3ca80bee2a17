package dev.mainstay.bundle;

import dev.mainstay.model.KubernetesVersion;
import java.util.Comparator;
import java.util.List;

/**
 * The contents of a bundle, as listed in its {@code manifest.json}.
 *
 * @param kubernetes the version that it installs
 * @param arch the hosts' architecture as Debian and Go name it, such as {@code amd64}
 * @param source whether it was built or downloaded
 * @param pins the digest of the pinned versions and recipes that it was created from; if those
 *     change, the bundle has to be recreated
 * @param artifacts sorted by file and offset
 */
public record Manifest(
    KubernetesVersion kubernetes,
    String arch,
    Source source,
    String pins,
    List<Artifact> artifacts) {
  public Manifest {
    artifacts =
        artifacts.stream()
            .sorted(Comparator.comparing(Artifact::file).thenComparingLong(Artifact::offset))
            .toList();
  }
}
