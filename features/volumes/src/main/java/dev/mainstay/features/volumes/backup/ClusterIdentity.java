package dev.mainstay.features.volumes.backup;

import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.health.ClusterHealth;
import dev.mainstay.cluster.health.StatusError;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.controller.volumes.AgentSettings;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The file that tells the backups of this cluster from those of any other. New nodes get it from a
 * master. It is not stored in etcd, so masters that start from an etcd backup get a new one.
 */
final class ClusterIdentity {
  private ClusterIdentity() {}

  /** The file that all nodes need. Throws if that of the masters cannot be read. */
  static HostFile find(ClusterSpec spec, ClusterFacts facts, Queries queries) {
    // A master that leaves in this run may be the only one.
    List<NodeSpec> holders =
        Stream.concat(
                spec.masters().stream(),
                facts.recorded().stream().flatMap(stored -> stored.masters().stream()))
            .filter(master ->
                facts.hostMatches(master, host -> host.installed().hasFile(AgentSettings.IDENTITY)))
            .toList();
    String known =
        holders.isEmpty()
            ? ""
            : queries
                .require(
                    holders,
                    "the identity of the backups",
                    "volumes/backup/identity",
                    List.of(),
                    Duration.ofSeconds(30))
                .strip();
    String identity = known.matches("[0-9a-f-]{36}") ? known : UUID.randomUUID().toString();
    return new HostFile(AgentSettings.IDENTITY, "644", identity + "\n");
  }

  /**
   * The nodes with the backup service whose file is missing, or is not that of the masters. Pure.
   */
  static List<Problem> drift(ClusterState cluster) {
    ClusterFacts facts = cluster.facts();
    Optional<String> wanted =
        facts.hostsOf(cluster.spec().masters()).flatMap(host -> digest(host).stream()).findFirst();
    return facts
        .hostsOf(cluster.spec().nodes())
        .filter(host -> host.installed().hasFile(AgentSettings.SCRIPT))
        .filter(
            host -> digest(host).isEmpty() || (wanted.isPresent() && !digest(host).equals(wanted)))
        .map(host ->
            Problem.warning(
                StatusError.CONFIGURATION_DRIFT,
                host.node().value(),
                AgentSettings.IDENTITY + (digest(host).isEmpty() ? " is missing" : " differs"),
                ClusterHealth.REPAIR))
        .toList();
  }

  private static Optional<String> digest(HostFacts host) {
    return Optional.ofNullable(host.installed().files().get(AgentSettings.IDENTITY));
  }
}
