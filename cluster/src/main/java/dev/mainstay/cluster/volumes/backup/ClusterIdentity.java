package dev.mainstay.cluster.volumes.backup;

import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.controller.volumes.AgentSettings;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The file that tells the backups of this cluster from those of any other. New nodes get it from a
 * master. It is not stored in etcd, so masters that start from an etcd backup get a new one.
 */
final class ClusterIdentity {
  private ClusterIdentity() {}

  /**
   * The file that all nodes need; empty if they have it. Throws if a master's file cannot be read.
   */
  static Optional<HostFile> find(ClusterSpec spec, ClusterFacts facts, Queries queries) {
    // A master that leaves in this run may be the only one.
    List<NodeSpec> holders =
        Stream.concat(
                spec.masters().stream(),
                facts.recorded().stream().flatMap(stored -> stored.masters().stream()))
            .filter(master ->
                facts.hostMatches(master, host -> host.installed().hasFile(AgentSettings.IDENTITY)))
            .toList();
    Set<String> digests =
        facts
            .hostsOf(spec.nodes())
            .map(host -> host.installed().files().getOrDefault(AgentSettings.IDENTITY, ""))
            .collect(Collectors.toSet());
    if (!holders.isEmpty()
        && digests.size() == 1
        && !digests.contains("")
        && !digests.contains(HostFile.sha256(""))) {
      return Optional.empty();
    }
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
    return Optional.of(new HostFile(AgentSettings.IDENTITY, "644", identity + "\n"));
  }
}
