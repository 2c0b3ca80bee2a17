package dev.mainstay.features.servers;

import dev.mainstay.cluster.stored.RecallDescription;
import dev.mainstay.engine.FanOut;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.provider.NodeGroups;
import dev.mainstay.ssh.Hosts;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The stored configuration, as one master has provided it. */
public record StoredCluster(NodeSpec master, String clusterId, ClusterSpec spec) {
  /** Throws a {@link Failure} unless {@code master} belongs to a cluster of the file's name. */
  public static StoredCluster of(ClusterSpec file, Hosts hosts, NodeSpec master)
      throws InterruptedException {
    RecallDescription.Recalled recalled = new RecallDescription(hosts).recall(master);
    return new StoredCluster(
        master,
        recalled.clusterId(),
        ClusterFile.decodeStored(recalled.file(), Path.of("stored"), Path.of("/"))
            .filter(spec -> spec.name().equals(file.name()))
            .orElseThrow(() -> otherCluster(file, master)));
  }

  /** The first response counts, so a dead master causes no delay. */
  static Optional<StoredCluster> ofAny(ClusterSpec file, Hosts hosts, List<NodeSpec> masters)
      throws InterruptedException {
    return FanOut.first(masters, master -> of(file, hosts, master));
  }

  /** What a machine can remember after its user has named this master. */
  public Inventory toRemember(ClusterSpec file) {
    if (!List.of("", spec.get(NodeGroups.KEY).id()).contains(file.get(NodeGroups.KEY).id())) {
      throw otherCluster(file, master);
    }
    return asInventory(file);
  }

  /** Its members and their highest numbers, without any server. */
  public Inventory asInventory(ClusterSpec file) {
    NodeGroups groups = spec.get(NodeGroups.KEY);
    return Inventory.of(
        new Ownership(groups.id().isEmpty() ? clusterId : groups.id(), true),
        new Listing(List.of(), Set.of(), ""),
        members(file),
        groups.lastNumbers());
  }

  private static Failure otherCluster(ClusterSpec file, NodeSpec master) {
    return new Failure.Refused(
        ServerError.SERVERS_NOT_PROVEN,
        master.ssh().address().orElse(master.address().value()),
        "this master has another cluster name or `provider.id` than the cluster file",
        "Pass the address of a master of the cluster " + file.name() + ".");
  }

  /** The nodes of groups, also of those that {@code file} no longer has. */
  List<Member> members(ClusterSpec file) {
    List<Member> members =
        spec.nodes().stream()
            .filter(NodeSpec::hasKnownAddress)
            .filter(node ->
                NodeGroups.isInGroup(file, node.name())
                    || (NodeGroups.isInGroup(spec, node.name())
                        && file.machine(node.name()).isEmpty()))
            .map(Member::of)
            .toList();
    for (Member member : members) {
      if (member.hostKey().isEmpty()) {
        throw new Failure.Refused(
            ServerError.SERVERS_NOT_PROVEN,
            member.name() + " is a listed node of the cluster, but a group now claims its name",
            "Keep listing the node, and give the group another name.");
      }
    }
    return members;
  }
}
