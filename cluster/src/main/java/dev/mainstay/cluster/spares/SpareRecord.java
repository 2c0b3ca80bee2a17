package dev.mainstay.cluster.spares;

import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.HostPaths;
import dev.mainstay.cluster.facts.HostReport;
import dev.mainstay.cluster.facts.NodeIdentity;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.model.KubernetesVersion;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What a preparation has recorded on a spare.
 *
 * @param version empty until the preparation has finished
 * @param artifacts the SHA-256 digests of the artifacts that the spare received
 */
public record SpareRecord(
    Optional<NodeIdentity> identity, Optional<KubernetesVersion> version, Set<String> artifacts) {
  static final String ARTIFACTS = "/etc/mainstay/spare-artifacts";
  static final SpareRecord NONE = new SpareRecord(Optional.empty(), Optional.empty(), Set.of());

  /** Reads the output of {@code record.sh}. */
  static SpareRecord parse(String output) {
    HostReport lines = HostReport.parse(output);
    return new SpareRecord(
        lines.first("identity").flatMap(NodeIdentity::parse),
        lines.first("version").flatMap(KubernetesVersion::parse),
        Set.copyOf(lines.all("artifact")));
  }

  HostFile identityFile() {
    return new HostFile(HostPaths.SPARE, "644", identity.orElseThrow().file().content());
  }

  HostFile artifactsFile() {
    return new HostFile(
        ARTIFACTS,
        "644",
        artifacts.stream()
            .sorted()
            .map(sha256 -> "artifact " + sha256 + "\n")
            .collect(Collectors.joining("", "version " + version.orElseThrow() + "\n", "")));
  }

  /**
   * Whether {@code host} has completed its preparation for {@code wanted}, and has lost nothing.
   */
  boolean isCurrent(KubernetesVersion wanted, HostFacts host) {
    return version.equals(Optional.of(wanted))
        && identity
            .filter(its ->
                its.node().equals(host.node().value())
                    && its.machineId().equals(host.machine().machineId()))
            .isPresent()
        && artifacts.stream()
            .allMatch(sha256 ->
                host.installed().artifacts().contains(sha256)
                    || host.installed().hasFile(HostPaths.ARTIFACTS + "/" + sha256));
  }
}
