package dev.mainstay.operations.rebuild;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.changes.RunOptions;
import dev.mainstay.cluster.discovery.FindNodes;
import dev.mainstay.cluster.etcd.RebuildSource;
import dev.mainstay.cluster.etcd.restore.MastersLeft;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.features.volumes.rebuild.RebuildError;
import dev.mainstay.features.volumes.rebuild.RebuildRecord;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.ssh.Hosts;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Finds what is left of a cluster. It changes nothing.
 *
 * @param machines those that exist and that are or may become nodes
 * @param givenUp those of them that need not respond
 */
record FindRemains(ManagedCluster cluster, List<NodeSpec> machines, Set<NodeName> givenUp) {
  /**
   * What is left.
   *
   * @param begun the record of an earlier run
   * @param hasMaster whether that run has created the first master
   * @param survivors the workers that still exist
   */
  record Remains(
      Optional<RebuildRecord.Stored> begun, boolean hasMaster, List<NodeSpec> survivors) {}

  /** Throws {@link Failure.Refused} unless the cluster has provably lost all its masters. */
  Remains find(RebuildSource source) throws InterruptedException {
    ClusterSpec spec = cluster.spec();
    try (Hosts hosts = cluster.connect()) {
      FindNodes.Presence presence = new FindNodes(hosts).check(spec, machines);
      List<NodeSpec> responding =
          machines.stream().filter(node -> presence.present().containsKey(node.name())).toList();
      List<NodeSpec> masters = joinedMasters(hosts, responding);
      Optional<RebuildRecord.Stored> begun =
          responding.stream()
              .filter(node -> masters.isEmpty() ? node.isMaster() : masters.contains(node))
              .flatMap(master -> RebuildRecord.read(new RemoteScripts(hosts), master).stream())
              .filter(one -> one.content().clusterId().equals(source.backup().clusterId()))
              .findFirst();
      if (begun.isPresent() && !masters.isEmpty()) {
        return new Remains(begun, true, List.of());
      }
      if (!masters.isEmpty()) {
        throw running(masters, "");
      }
      List<NodeSpec> elsewhere =
          source.respondingMasters().stream()
              .filter(old ->
                  responding.stream().noneMatch(node -> node.address().equals(old.address())))
              .toList();
      if (!elsewhere.isEmpty()) {
        throw running(elsewhere, " Neither the cluster file nor the provider lists them.");
      }
      refuseUnknown(presence);
      return new Remains(
          begun,
          false,
          responding.stream()
              .filter(
                  node -> !node.isMaster() && presence.present().getOrDefault(node.name(), 0) > 0)
              .toList());
    }
  }

  private List<NodeSpec> joinedMasters(Hosts hosts, List<NodeSpec> responding)
      throws InterruptedException {
    List<NodeSpec> masters = responding.stream().filter(NodeSpec::isMaster).toList();
    return masters.isEmpty()
        ? List.of()
        : new MastersLeft(hosts, cluster.clock()).joined(cluster.spec().withNodes(masters));
  }

  private Failure running(List<NodeSpec> masters, String more) {
    return new Failure.Refused(
        RebuildError.REBUILD_CLUSTER_RUNNING,
        "cluster %s is not lost, because these masters respond: %s"
            .formatted(
                cluster.spec().name(),
                masters.stream().map(NodeSpec::label).collect(Collectors.joining(", "))),
        Message.of(
            "Nothing was changed.%s Run %s to see what the cluster needs. To test the backups, add"
                + " `--check`.",
            more, mainstay("status")));
  }

  /** A machine that does not respond may have newer data than any backup. */
  private void refuseUnknown(FindNodes.Presence presence) {
    Failure.throwIfPresent(presence.unknown().values().stream().findFirst());
    for (NodeName name : givenUp) {
      if (presence.present().containsKey(name)) {
        throw new Failure.Refused(
            RebuildError.REBUILD_HOST_UNKNOWN,
            "--replace " + name + ": its server responds, and may have newer data than the backups",
            "Nothing was changed. Leave the option out to keep that data, or power the server off"
                + " first.");
      }
    }
    Set<NodeName> missing = new TreeSet<>(presence.missing());
    missing.removeAll(givenUp);
    if (!missing.isEmpty()) {
      throw new Failure.Refused(
          RebuildError.REBUILD_HOST_UNKNOWN,
          "these nodes do not respond, or another machine responds in their place: "
              + missing.stream().map(NodeName::value).collect(Collectors.joining(", ")),
          "Nothing was changed. Start each machine that still exists, because it may have newer"
              + " data than the backups."
              + " For a listed node, enter the address of its new host. If that is the old address, or to give up a server that you cannot start, add `%s`."
                  .formatted(RunOptions.options("--replace", missing).strip()));
    }
  }
}
