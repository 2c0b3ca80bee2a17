package dev.mainstay.cluster.servers;

import dev.mainstay.cluster.providers.Offer;
import dev.mainstay.cluster.providers.ProviderFailures;
import dev.mainstay.cluster.providers.Server;
import dev.mainstay.cluster.servers.ServerPlan.Creation;
import dev.mainstay.cluster.servers.ServerPlan.Replacement;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.MachineSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.provider.NodeGroup;
import dev.mainstay.model.provider.NodeGroups;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Mutable: plans the servers of one cluster. The same inventory always gives the same names, so a
 * repeated order is recognized.
 */
public final class PlanServers {
  private final ClusterSpec file;
  private final Inventory inventory;
  private final Prices prices;
  private final Set<NodeName> takenNames = new HashSet<>();
  private final List<Server> kept = new ArrayList<>();
  private final List<Creation> creations = new ArrayList<>();
  private final List<Replacement> replacements = new ArrayList<>();

  public PlanServers(ClusterSpec file, Inventory inventory, Prices prices) {
    this.file = file;
    this.inventory = inventory;
    this.prices = prices;
    inventory.servers().forEach(server -> takenNames.add(Labels.node(server)));
  }

  /**
   * Plans all groups.
   *
   * @param removed the nodes that go first if their group shrinks
   * @param replaced the nodes that get a successor; if empty, all outdated ones do
   */
  public ServerPlan plan(Set<NodeName> removed, Set<NodeName> replaced) {
    file.get(NodeGroups.KEY).groups().forEach(group -> plan(group, removed, replaced));
    replacements.forEach(replacement -> replacement.successor().begun().ifPresent(kept::add));
    List<Member> members = new ArrayList<>(inventory.members());
    members.removeIf(member -> kept.stream().noneMatch(member::runsOn));
    kept.stream()
        .filter(server -> Labels.isReady(server) && !isMember(server))
        .map(Member::of)
        .forEach(members::add);
    return new ServerPlan(
        members,
        creations,
        inventory.withMembers(members).unused(file).stream()
            .filter(server -> !kept.contains(server))
            .toList(),
        replacements);
  }

  /** Plans only the successor of a dead node, and leaves {@code reserved} servers alone. */
  public ServerPlan successorOf(NodeName dead, Set<NodeName> reserved) {
    NodeGroup group = NodeGroups.groupOf(file, dead).orElseThrow();
    takenNames.addAll(reserved);
    List<Server> others =
        inventory.servers().stream()
            .filter(server ->
                group.has(Labels.node(server))
                    && !Labels.node(server).equals(dead)
                    && (isMember(server) || reserved.contains(Labels.node(server))))
            .toList();
    return new ServerPlan(
        inventory.members(),
        List.of(next(group, usableNewcomers(group, reserved), locations(others))),
        List.of(),
        List.of());
  }

  private void plan(NodeGroup group, Set<NodeName> removed, Set<NodeName> replaced) {
    Predicate<Server> isOutdated =
        server ->
            replaced.isEmpty()
                ? Labels.isOutdated(server, NodeGroups.machineOf(file, group))
                : replaced.contains(Labels.node(server));
    List<Server> newcomers =
        usableNewcomers(
            group, Stream.concat(removed.stream(), replaced.stream()).collect(Collectors.toSet()));
    Stream<Server> members =
        inventory.members().stream()
            .filter(member ->
                group.has(member.name()) && !inventory.unreachable().contains(member.name()))
            .flatMap(member -> inventory.serverOf(member).stream());
    List<Server> chosen =
        Stream.concat(members, newcomers.stream())
            .sorted(
                Comparator.comparing((Server server) -> removed.contains(Labels.node(server)))
                    .thenComparing(server -> !isMember(server))
                    .thenComparing(server -> server.hasState("off"))
                    .thenComparing(isOutdated::test)
                    // An interrupted replacement leaves one node too many: the oldest outdated one.
                    .thenComparingInt(server ->
                        group.numberOf(Labels.node(server)) * (isOutdated.test(server) ? -1 : 1)))
            .limit(group.count())
            .toList();
    kept.addAll(chosen);
    newcomers.removeAll(chosen);
    chosen.stream()
        .filter(server -> !isMember(server) && !Labels.isReady(server))
        .forEach(server -> creations.add(begun(group, server)));
    List<String> locations = locations(chosen);
    for (int size = chosen.size(); size < group.count(); size++) {
      creations.add(next(group, newcomers, locations));
    }
    for (Server old : chosen.stream().filter(isOutdated).toList().reversed()) {
      locations.remove(old.location());
      replacements.add(new Replacement(Labels.node(old), old, next(group, newcomers, locations)));
    }
  }

  private List<Server> usableNewcomers(NodeGroup group, Set<NodeName> excluded) {
    return inventory.newcomers(file, group).stream()
        .filter(server ->
            !excluded.contains(Labels.node(server))
                && !Labels.isOutdated(server, NodeGroups.machineOf(file, group))
                && !(Labels.isReady(server) && server.hasState("off")))
        .collect(Collectors.toCollection(ArrayList::new));
  }

  private boolean isMember(Server server) {
    return inventory.members().stream().anyMatch(member -> member.runsOn(server));
  }

  private static List<String> locations(List<Server> servers) {
    return servers.stream().map(Server::location).collect(Collectors.toCollection(ArrayList::new));
  }

  private static Creation begun(NodeGroup group, Server server) {
    return new Creation(Labels.node(server), group, Optional.of(server), List.of());
  }

  /**
   * Takes a newcomer or plans an order, and adds its location to those that are {@code used}.
   * Spreading matters more than the type.
   */
  private Creation next(NodeGroup group, List<Server> newcomers, List<String> used) {
    if (!newcomers.isEmpty()) {
      used.add(newcomers.getFirst().location());
      return begun(group, newcomers.removeFirst());
    }
    MachineSpec machine = NodeGroups.machineOf(file, group);
    List<Offer> offers =
        machine.types().stream()
            .flatMap(type ->
                machine.locations().stream()
                    .flatMap(location -> prices.find(type, location).stream()))
            .filter(Offer::isAvailable)
            .sorted(Comparator.comparingInt(offer -> Collections.frequency(used, offer.location())))
            .toList();
    if (offers.isEmpty()) {
      throw ProviderFailures.soldOut(
          "the group %s asks for %s in %s, but the provider offers %s in %s"
              .formatted(
                  group.name(),
                  machine.types(),
                  machine.locations(),
                  available(Offer::type),
                  available(Offer::location)));
    }
    used.add(offers.getFirst().location());
    int number = inventory.lastOf(file, group) + 1;
    while (!takenNames.add(group.nodeName(number))) {
      number++;
    }
    return new Creation(group.nodeName(number), group, Optional.empty(), offers);
  }

  private List<String> available(Function<Offer, String> property) {
    return prices.offers().stream()
        .filter(Offer::isAvailable)
        .map(property)
        .distinct()
        .limit(20)
        .toList();
  }
}
