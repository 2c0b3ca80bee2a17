package dev.mainstay.features.servers;

import dev.mainstay.cluster.discovery.FindNodes;
import dev.mainstay.features.servers.Inventory.State;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.provider.NodeGroup;
import dev.mainstay.model.provider.NodeGroups;
import dev.mainstay.ssh.Hosts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides from the hosts whether a cluster is new or lost, when no master provides the stored
 * configuration.
 */
record InferInventory(ClusterSpec file, Hosts hosts) {
  Inventory from(Inventory guess, Set<NodeName> suspects) throws InterruptedException {
    if (!guess.doubt().isEmpty()) {
      return guess;
    }
    List<NodeSpec> machines = guess.machines(file);
    FindNodes.Presence presence = new FindNodes(hosts).check(file, machines);
    Set<NodeName> gone = guess.unlisted();
    gone.addAll(suspects);
    gone.retainAll(presence.missing());
    boolean isProven = guess.isProven();
    // A host gets its block in /etc/hosts before anything else.
    List<NodeSpec> possibleNodes =
        machines.stream()
            .filter(node ->
                !gone.contains(node.name()) && presence.present().getOrDefault(node.name(), 1) > 0)
            .toList();
    // A master that cannot be inspected may hold a cluster, even if this machine has never seen it.
    List<NodeName> masters =
        Stream.concat(
                guess.members().stream().map(member -> member.in(file)),
                machines.stream().filter(node -> gone.contains(node.name())))
            .filter(NodeSpec::isMaster)
            .map(NodeSpec::name)
            .toList();
    List<Member> members = withSuccessors(guess, presence);
    boolean hasLostMasters =
        (!masters.isEmpty() && gone.containsAll(masters))
            || possibleNodes.stream().anyMatch(node -> presence.present().containsKey(node.name()));
    if (hasLostMasters
        && machines.stream()
            .filter(NodeSpec::isMaster)
            .noneMatch(masters.isEmpty() ? _ -> true : possibleNodes::contains)) {
      return new Inventory(
          guess.id(), isProven, State.LOST, members, guess.last(), guess.servers(), gone, "");
    }
    if (possibleNodes.isEmpty() && gone.containsAll(guess.unlisted())) {
      return new Inventory(
          guess.id(), isProven, State.NEW, List.of(), Map.of(), guess.servers(), Set.of(), "");
    }
    return new Inventory(
        guess.id(),
        isProven,
        State.UNKNOWN,
        members,
        guess.last(),
        guess.servers(),
        gone,
        presence.unknown().values().stream()
            .findFirst()
            .map(failure -> "a login fails: " + failure.getMessage())
            .orElse("no master provides the stored configuration"));
  }

  /**
   * Another control machine may have added or replaced nodes since this one has seen the cluster.
   */
  private List<Member> withSuccessors(Inventory guess, FindNodes.Presence presence) {
    List<Member> members = new ArrayList<>(guess.members());
    Set<NodeName> deleted = guess.unlisted();
    deleted.retainAll(presence.missing());
    for (NodeGroup group : file.get(NodeGroups.KEY).groups()) {
      List<Member> joined =
          guess.newcomers(file, group).stream()
              .filter(server ->
                  Labels.isReady(server)
                      && presence.present().getOrDefault(Labels.node(server), 0) > 0)
              .map(Member::of)
              .toList();
      if (!joined.isEmpty() && members.stream().map(Member::name).anyMatch(group::has)) {
        members.removeIf(member -> group.has(member.name()) && deleted.contains(member.name()));
        members.addAll(joined);
      }
    }
    return members;
  }
}
