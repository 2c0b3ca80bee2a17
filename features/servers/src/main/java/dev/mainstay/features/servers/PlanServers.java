package dev.mainstay.features.servers;

import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.cluster.gate.Removal;
import dev.mainstay.cluster.gate.Removal.Cause;
import dev.mainstay.features.servers.ServerPlan.Creation;
import dev.mainstay.features.servers.ServerPlan.Replacement;
import dev.mainstay.features.servers.providers.Offer;
import dev.mainstay.features.servers.providers.ProviderFailures;
import dev.mainstay.features.servers.providers.Server;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.MachineSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.provider.NodeGroup;
import dev.mainstay.model.provider.NodeGroups;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Mutable: plans the servers of one cluster. The same inventory always gives the same names, so a
 * repeated order is recognized. Its departures are proposals, on which the removal gate decides.
 */
public final class PlanServers {
  private final ClusterSpec file;
  private final Inventory inventory;
  private final Prices prices;
  private final Map<String, List<Loss>> data;
  private final Map<String, Map<String, Long>> moves;
  private final Set<NodeName> takenNames = new HashSet<>();
  private final List<Server> kept = new ArrayList<>();
  private final List<Creation> creations = new ArrayList<>();
  private final Map<Server, Departure> departures = new HashMap<>();
  private final List<Replacement> replacements = new ArrayList<>();
  private Optional<Failure> shortage = Optional.empty();
  private boolean isShort;

  /** {@code data} has what is lost with each server, by its ID. */
  public PlanServers(
      ClusterSpec file, Inventory inventory, Prices prices, Map<String, List<Loss>> data) {
    this(file, inventory, prices, data, Map.of());
  }

  /** {@code moves} has the {@link Removal#moves} of each server. */
  public PlanServers(
      ClusterSpec file,
      Inventory inventory,
      Prices prices,
      Map<String, List<Loss>> data,
      Map<String, Map<String, Long>> moves) {
    this.moves = moves;
    this.file = file;
    this.inventory = inventory;
    this.prices = prices;
    this.data = data;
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
    // A lost node is no longer a member once its successor has begun to join.
    Stream<Departure> lost =
        inventory.unreachable().stream()
            .filter(name ->
                inventory.members().stream()
                    .filter(member -> member.name().equals(name))
                    .allMatch(member -> inventory.serverOf(member).isEmpty()))
            .sorted()
            .map(name ->
                new Departure(
                    new Removal(name, Cause.LOST, false, List.of()),
                    Optional.empty(),
                    Optional.empty()));
    Stream<Departure> unused =
        inventory.withMembers(members).unused(file).stream()
            .filter(server -> !kept.contains(server))
            .map(server -> departures.getOrDefault(server, unwanted(server)));
    return new ServerPlan(
        members, creations, Stream.concat(lost, unused).toList(), replacements, shortage, isShort);
  }

  /** Plans only the successor of a dead node, and leaves {@code reserved} servers alone. */
  public ServerPlan successorOf(NodeName dead, Set<NodeName> reserved) {
    NodeGroup group = NodeGroups.groupOf(file, dead).orElseThrow();
    takenNames.addAll(reserved);
    List<Server> newcomers = usableNewcomers(group, reserved);
    newcomers.removeIf(Labels::isJoining);
    List<Server> others =
        inventory.servers().stream()
            .filter(server ->
                group.has(Labels.node(server))
                    && !Labels.node(server).equals(dead)
                    && (isMember(server) || reserved.contains(Labels.node(server))))
            .toList();
    return new ServerPlan(
        inventory.members(),
        next(group, newcomers, locations(others)).stream().toList(),
        List.of(),
        List.of(),
        shortage,
        shortage.isPresent());
  }

  private void plan(NodeGroup group, Set<NodeName> removed, Set<NodeName> replaced) {
    Predicate<Server> isOutdated =
        server ->
            replaced.isEmpty()
                ? Labels.isOutdated(server, NodeGroups.machineOf(file, group))
                : replaced.contains(Labels.node(server));
    List<Server> members =
        inventory.members().stream()
            .filter(member ->
                group.has(member.name()) && !inventory.unreachable().contains(member.name()))
            .flatMap(member -> inventory.serverOf(member).stream())
            .filter(server -> !Labels.isLeaving(server))
            .collect(Collectors.toCollection(ArrayList::new));
    shrink(group, members, removed, isOutdated);
    kept.addAll(members);

    List<Server> newcomers =
        usableNewcomers(
            group, Stream.concat(removed.stream(), replaced.stream()).collect(Collectors.toSet()));
    List<String> locations = locations(members);
    int wanted = wantedSize(group, members, newcomers, isOutdated, replaced);
    for (int size = members.size(); size < wanted; size++) {
      Optional<Creation> next = next(group, newcomers, locations);
      isShort |= next.isEmpty();
      next.flatMap(Creation::begun).ifPresent(kept::add);
      next.filter(one -> one.begun().filter(Labels::isReady).isEmpty()).ifPresent(creations::add);
    }

    members.sort(
        Comparator.comparing(this::hasData)
            .thenComparingInt(server -> group.numberOf(Labels.node(server))));
    for (Server old : members.stream().filter(isOutdated).toList()) {
      locations.remove(old.location());
      next(group, newcomers, locations)
          .ifPresent(successor ->
              replacements.add(
                  new Replacement(
                      departure(old, Cause.REPLACED, Optional.of(successor.name())), successor)));
    }
  }

  /**
   * A scaled group keeps its size, and takes the ready servers that autopilot has ordered. A new
   * one gets one node, which proves that it can join and shows autopilot its resources. A lost node
   * gets a successor in a rebuild, or if a person has asked to replace it.
   */
  private int wantedSize(
      NodeGroup group,
      List<Server> members,
      List<Server> newcomers,
      Predicate<Server> isOutdated,
      Set<NodeName> replaced) {
    if (!group.isScaled()) {
      return group.count();
    }
    newcomers.sort(Comparator.comparing(server -> !Labels.isReady(server)));
    long additional =
        newcomers.stream().filter(Labels::isReady).count()
            - members.stream().filter(isOutdated).count();
    boolean isRunning = inventory.state() == Inventory.State.RUNNING;
    boolean isNew = inventory.lastOf(file, group) == 0 || !isRunning;
    long lost =
        inventory.members().stream()
            .map(Member::name)
            .filter(name -> group.has(name) && (!isRunning || replaced.contains(name)))
            .filter(name -> members.stream().map(Labels::node).noneMatch(name::equals))
            .count();
    return Math.clamp(
        members.size() + Math.max(lost, additional),
        Math.max(group.count(), isNew ? 1 : 0),
        group.max());
  }

  /**
   * Removes servers from {@code members} until the group allows their number, and those that are
   * named if it can.
   */
  private void shrink(
      NodeGroup group, List<Server> members, Set<NodeName> removed, Predicate<Server> isOutdated) {
    ToIntFunction<Server> number = server -> group.numberOf(Labels.node(server));
    while (members.size() > group.max()
        || (members.size() > group.count()
            && members.stream().map(Labels::node).anyMatch(removed::contains))) {
      // Only an interrupted replacement leaves more members than the count that was applied.
      Predicate<Server> isReplaced =
          isOutdated.and(_ -> members.size() > inventory.appliedCount(group));
      List<String> locations = locations(members);
      Server first =
          Collections.max(
              members,
              Comparator.comparing((Server server) -> removed.contains(Labels.node(server)))
                  .thenComparing(isReplaced::test)
                  .thenComparing(server -> !hasData(server))
                  .thenComparing(server -> server.hasState("off"))
                  .thenComparing(server -> movesOf(server).isEmpty())
                  .thenComparing(isOutdated::test)
                  .thenComparingInt(server -> Collections.frequency(locations, server.location()))
                  .thenComparingInt(
                      server -> number.applyAsInt(server) * (isOutdated.test(server) ? -1 : 1)));
      Cause cause = isReplaced.test(first) ? Cause.REPLACED : Cause.SURPLUS;
      members.remove(first);
      Optional<NodeName> successor =
          members.stream()
              .filter(server ->
                  cause == Cause.REPLACED && number.applyAsInt(server) > number.applyAsInt(first))
              .max(Comparator.comparingInt(number))
              .map(Labels::node);
      departures.put(first, departure(first, cause, successor));
    }
  }

  /** The departure of a server that no group has considered. */
  private Departure unwanted(Server server) {
    if (!isMember(server)) {
      return Departure.stray(server, dataOf(server));
    }
    return departure(
        server, Labels.isLeaving(server) ? Cause.BEGUN : Cause.SURPLUS, Optional.empty());
  }

  private Departure departure(Server server, Cause cause, Optional<NodeName> successor) {
    boolean isServing = cause != Cause.BEGUN && !inventory.isDown(Labels.node(server));
    return new Departure(
        new Removal(Labels.node(server), cause, isServing, dataOf(server), movesOf(server)),
        Optional.of(server),
        successor);
  }

  private List<Loss> dataOf(Server server) {
    return data.getOrDefault(server.id(), List.of());
  }

  private Map<String, Long> movesOf(Server server) {
    return moves.getOrDefault(server.id(), Map.of());
  }

  private boolean hasData(Server server) {
    return dataOf(server).stream().anyMatch(Loss::needsConsent);
  }

  private List<Server> usableNewcomers(NodeGroup group, Set<NodeName> excluded) {
    return inventory.newcomers(file, group).stream()
        .filter(server ->
            !excluded.contains(Labels.node(server))
                && !Labels.isLeaving(server)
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

  /**
   * Takes a newcomer or plans an order, and adds its location to those that are {@code used}.
   * Spreading matters more than the type. Empty if all choices are sold out.
   */
  private Optional<Creation> next(NodeGroup group, List<Server> newcomers, List<String> used) {
    if (!newcomers.isEmpty()) {
      Server server = newcomers.removeFirst();
      used.add(server.location());
      return Optional.of(
          new Creation(Labels.node(server), group, Optional.of(server), List.of(), false));
    }
    MachineSpec machine = NodeGroups.machineOf(file, group);
    List<Offer> offers =
        prices.available(machine).stream()
            .sorted(Comparator.comparingInt(offer -> Collections.frequency(used, offer.location())))
            .toList();
    if (offers.isEmpty()) {
      shortage =
          Optional.of(
              ProviderFailures.soldOut(
                  "the group %s asks for %s in %s, but the provider offers %s in %s"
                      .formatted(
                          group.name(),
                          machine.types(),
                          machine.locations(),
                          available(Offer::type),
                          available(Offer::location))));
      return Optional.empty();
    }
    used.add(offers.getFirst().location());
    int number = inventory.lastOf(file, group) + 1;
    while (!takenNames.add(group.nodeName(number))) {
      number++;
    }
    return Optional.of(
        new Creation(group.nodeName(number), group, Optional.empty(), offers, false));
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
