package dev.mainstay.cluster.nodes.upgrade;

import dev.mainstay.cluster.facts.ProvisionError;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Problem;
import java.util.List;
import java.util.Set;

/**
 * Amazon Linux 2023 is locked to the release of its image. Amazon advises against following the
 * latest one untested, so the user chooses.
 */
public final class LockedReleases {
  private LockedReleases() {}

  /** A warning for each of the {@code updated} nodes that would get no updates. */
  public static List<Problem> warnings(ClusterFacts facts, Set<NodeName> updated) {
    return updated.stream()
        .sorted()
        .flatMap(name -> facts.host(name).stream())
        .filter(host -> host.settings().hazards().containsKey("release-locked"))
        .map(host ->
            Problem.warning(
                ProvisionError.OS_RELEASE_LOCKED,
                host.node().value(),
                "dnf finds no updates, because Amazon Linux is locked to its installed release",
                "Write a newer release, or `latest`, to /etc/dnf/vars/releasever on the host."))
        .toList();
  }
}
