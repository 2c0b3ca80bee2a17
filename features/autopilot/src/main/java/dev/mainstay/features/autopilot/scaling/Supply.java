package dev.mainstay.features.autopilot.scaling;

import dev.mainstay.features.servers.Inventory;
import dev.mainstay.features.servers.Labels;
import dev.mainstay.features.servers.Prices;
import dev.mainstay.features.servers.providers.Offer;
import dev.mainstay.features.servers.providers.Server;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.MachineSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.autopilot.Change;
import dev.mainstay.model.file.AutopilotKeys;
import dev.mainstay.model.provider.NodeGroups;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Mutable: what may still be ordered in one decision. */
public final class Supply {
  private final Prices prices;
  private final Map<String, String> holds;
  private final Map<String, List<String>> locations = new HashMap<>();
  private final Map<String, Integer> numbers = new HashMap<>();
  private final Set<String> onTrial = new HashSet<>();
  private final boolean hasLimit;

  private final boolean keepsReserve;

  /** What {@code maxMonthly} leaves; empty if a price is unknown. */
  private Optional<BigDecimal> left;

  /** The highest price of a server, including those that were taken. */
  private BigDecimal dearest;

  /** {@code holds} has the reason why a group must not grow now, by its name. */
  Supply(
      ClusterSpec spec,
      List<Group> groups,
      Inventory inventory,
      Prices prices,
      Map<String, String> holds) {
    this.prices = prices;
    this.holds = holds;
    Optional<Integer> limit = spec.get(NodeGroups.KEY).maxMonthly();
    this.hasLimit = limit.isPresent();
    this.keepsReserve = spec.get(AutopilotKeys.AUTOPILOT).replace().isPresent();
    this.dearest = prices.dearestOf(inventory);
    this.left = limit.flatMap(most -> prices.of(inventory).map(BigDecimal.valueOf(most)::subtract));
    for (Group group : groups) {
      locations.put(
          group.name(),
          group.members().stream()
              .map(member -> member.server().map(Server::location).orElse(""))
              .collect(Collectors.toCollection(ArrayList::new)));
      numbers.put(
          group.name(),
          Stream.concat(
                  inventory.servers().stream().map(Labels::node),
                  spec.machines().stream().map(NodeSpec::name))
              .map(group.limits()::numberOf)
              .reduce(inventory.lastOf(spec, group.limits()), Math::max));
    }
  }

  /** The text of an offer in a {@link Change}. */
  static String name(Offer offer) {
    return offer.type() + " in " + offer.location();
  }

  /** Those of {@code available} that an order accepts, the best first. */
  public static List<Offer> offersOf(Change order, List<Offer> available) {
    return Stream.of(order.to().split(", ", -1))
        .flatMap(text -> available.stream().filter(offer -> name(offer).equals(text)))
        .toList();
  }

  NodeName nextName(Group group) {
    return group.limits().nodeName(numbers.getOrDefault(group.name(), 0) + 1);
  }

  /**
   * Each type in each location, the best first. A type with an unknown shape comes last. Among the
   * others, spreading matters more than the type.
   */
  List<Offer> choices(Group group) {
    MachineSpec machine = group.machine();
    List<Offer> available = prices.available(machine);
    List<Offer> all = new ArrayList<>();
    for (String type : machine.types()) {
      for (String location : machine.locations()) {
        all.add(
            available.stream()
                .filter(offer -> offer.type().equals(type) && offer.location().equals(location))
                .findFirst()
                .orElseGet(() -> new Offer(type, location, Optional.empty(), "", false, false)));
      }
    }
    all.sort(
        Comparator.comparing((Offer offer) -> !group.shapes().containsKey(offer.type()))
            .thenComparingInt(offer -> Collections.frequency(usedBy(group), offer.location())));
    return all;
  }

  private List<String> usedBy(Group group) {
    return Objects.requireNonNull(locations.get(group.name()));
  }

  /** Why {@code offer} cannot be ordered for {@code group}, as a clause. */
  Optional<String> obstacle(Group group, Offer offer) {
    if (holds.containsKey(group.name())) {
      return Optional.ofNullable(holds.get(group.name()));
    }
    if (usedBy(group).size() >= group.limits().max()) {
      return Optional.of("is at its maximum of " + group.limits().max());
    }
    if (!offer.isAvailable()) {
      return Optional.of("is sold out");
    }
    boolean isAffordable =
        left.flatMap(rest -> offer.monthly().map(this::withReserve).map(rest::subtract))
            .filter(rest -> rest.signum() >= 0)
            .isPresent();
    return Optional.of(
            "would exceed `provider.maxMonthly`"
                + (keepsReserve ? ", of which the price of one server is kept for a repair" : ""))
        .filter(_ -> hasLimit && !isAffordable);
  }

  /** The server of a dead node still counts when its successor is ordered. */
  private BigDecimal withReserve(BigDecimal price) {
    return keepsReserve ? price.add(price.max(dearest)) : price;
  }

  /**
   * Whether the group gets a node only to show what its servers have. It gets no other one then.
   */
  boolean isOnTrial(Group group) {
    return onTrial.contains(group.name());
  }

  void take(Group group, Offer offer) {
    usedBy(group).add(offer.location());
    numbers.merge(group.name(), 1, Integer::sum);
    left = left.flatMap(rest -> offer.monthly().map(rest::subtract));
    dearest = offer.monthly().orElse(dearest).max(dearest);
    if (!group.shapes().containsKey(offer.type())) {
      onTrial.add(group.name());
    }
  }
}
