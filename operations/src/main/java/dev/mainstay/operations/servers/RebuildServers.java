package dev.mainstay.operations.servers;

import dev.mainstay.cluster.changes.RunOptions;
import dev.mainstay.cluster.etcd.RebuildSource;
import dev.mainstay.cluster.gate.Consent;
import dev.mainstay.features.servers.Inventory;
import dev.mainstay.features.servers.Member;
import dev.mainstay.features.servers.ServerFindings;
import dev.mainstay.features.servers.ServerPlan;
import dev.mainstay.features.servers.ServerSteps;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.provider.NodeGroups;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.PlanRunner;
import dev.mainstay.operations.run.Proposal;
import dev.mainstay.operations.run.Round;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The servers of a cluster that is rebuilt, as one inventory shows them. Each inventory waits for
 * the addresses of the lost nodes, so all decisions share this one. It deletes no server.
 *
 * @param replaced the nodes whose servers exist, but are given up
 */
public record RebuildServers(
    ProvidedCluster provided, Set<NodeName> replaced, Inventory inventory) {
  /** The plan that creates the missing servers, with their price, and the round that runs it. */
  public record Creation(Proposal proposal, Round round) {}

  /** Takes the inventory. A fresh checkout first learns the nodes from the backup. */
  public static RebuildServers find(
      ProvidedCluster provided, Set<NodeName> replaced, RebuildSource source)
      throws InterruptedException {
    source
        .contents()
        .configuration()
        .ifPresent(stored -> provided.learnFrom(stored, source.backup().clusterId()));
    return new RebuildServers(provided, replaced, provided.inventory(replaced));
  }

  /**
   * The monthly list price of all servers, as if none existed. A scaled group has the size that it
   * has in the backup. It orders nothing.
   *
   * @throws Failure if the provider would not accept the orders
   */
  public static ServerPlan.Summary checkOffers(
      ProvidedCluster provided, Optional<ClusterSpec> stored, String clusterId)
      throws InterruptedException {
    return new FindServerChanges(provided, RunOptions.NONE, Optional.empty())
        .check(provided.inBackup(stored, clusterId));
  }

  /** Every machine that exists and that is or may become a node. */
  public List<NodeSpec> machines() {
    return Stream.concat(
            NodeGroups.listedNodes(provided.file()).stream(),
            inventory.readyServers().stream()
                .filter(member -> isInGroup(member.name()))
                .map(member -> member.in(provided.file())))
        .toList();
  }

  private boolean isInGroup(NodeName name) {
    return NodeGroups.isInGroup(provided.file(), name);
  }

  private ServerChanges changes(Inventory seen) throws InterruptedException {
    Failure.throwIfPresent(seen.unproven(provided.file()));
    if (!seen.doubt().isEmpty()) {
      throw seen.refusal();
    }
    RunOptions request =
        RunOptions.NONE.replacing(replaced).onlyPhases(List.of(ServerSteps.CREATE));
    return new FindServerChanges(provided, request, Optional.empty())
        .find(seen, Consent.Level.NONE);
  }

  public Creation plan(PlanRunner runner) throws InterruptedException {
    ServerChanges now = changes(inventory);
    return new Creation(now.creation(), new ServerRounds(provided, runner).choose(now, false));
  }

  /** The cluster on the servers that have survived and on those that were created since. */
  public ManagedCluster afterCreation() throws InterruptedException {
    ServerChanges now = changes(provided.inventory(replaced));
    return with(
        now.inventory(),
        now.wanted().members().stream()
            .filter(member -> !now.inventory().isDown(member.name()))
            .toList());
  }

  /** The cluster of a rebuild that has begun with {@code nodes}. */
  public ManagedCluster withNodes(List<String> nodes) {
    Failure.throwIfPresent(inventory.unproven(provided.file()));
    // Until the nodes have joined, the stored configuration is that of the backup.
    boolean isStored =
        inventory.state() == Inventory.State.RUNNING
            && nodes.stream()
                .map(NodeName::new)
                .filter(this::isInGroup)
                .allMatch(name -> inventory.hasUsed(provided.file(), name));
    return with(
        inventory,
        isStored
            ? inventory.members()
            : inventory.readyServers().stream()
                .filter(member -> nodes.contains(member.name().value()))
                .toList());
  }

  private ManagedCluster with(Inventory seen, List<Member> members) {
    return provided.cluster().located(seen.with(provided.file(), members), ServerFindings.NONE);
  }
}
