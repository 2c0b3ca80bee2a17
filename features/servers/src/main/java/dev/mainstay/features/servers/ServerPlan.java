package dev.mainstay.features.servers;

import dev.mainstay.cluster.gate.Removal;
import dev.mainstay.features.servers.providers.LoadBalancer;
import dev.mainstay.features.servers.providers.Offer;
import dev.mainstay.features.servers.providers.Server;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.provider.NodeGroup;
import dev.mainstay.model.provider.NodeGroups;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The changes that give a cluster the servers that its file asks for.
 *
 * @param members the nodes of the groups for an ordinary apply: all ready servers that stay
 * @param shortage why a server that the file asks for cannot be ordered
 * @param isShort whether a group stays below its count because of that
 */
public record ServerPlan(
    List<Member> members,
    List<Creation> creations,
    List<Departure> departures,
    List<Replacement> replacements,
    Optional<Failure> shortage,
    boolean isShort) {
  /**
   * A server to create.
   *
   * @param begun the server of an interrupted run
   * @param offers in the order in which they are tried; empty if it is begun
   * @param isForLoad whether autopilot orders it for pods without a node
   */
  public record Creation(
      NodeName name,
      NodeGroup group,
      Optional<Server> begun,
      List<Offer> offers,
      boolean isForLoad) {
    /** Keeps the offers that cost at most {@code slack} more than the first choice. */
    private Creation within(BigDecimal slack) {
      Predicate<BigDecimal> isAffordable =
          price -> price.compareTo(offers.getFirst().monthly().orElseThrow().add(slack)) <= 0;
      List<Offer> affordable =
          offers.stream()
              .filter(offer -> offer.monthly().filter(isAffordable).isPresent())
              .toList();
      return new Creation(name, group, begun, affordable, isForLoad);
    }
  }

  /** The successor joins before the old node leaves. */
  public record Replacement(Departure departure, Creation successor) {
    public NodeName node() {
      return departure.node();
    }

    public Server old() {
      return departure.server().orElseThrow();
    }
  }

  /** The nodes whose servers are created and deleted, and the monthly list price if it is known. */
  public record Summary(
      List<String> create,
      List<String> delete,
      Optional<BigDecimal> before,
      Optional<BigDecimal> after,
      String currency) {
    /** The same if nothing at all is left afterwards. */
    public Summary ofDestruction() {
      return new Summary(create, delete, before, Prices.sum(Stream.empty()), currency);
    }

    public Message text() {
      return Message.from(
          "Servers to create: %s. Servers to delete: %s.\n%s"
              .formatted(
                  names(create),
                  names(delete),
                  before.isEmpty() || after.isEmpty() || currency.isEmpty()
                      ? "The provider does not give a price for every server."
                      : "Monthly list price without tax: %s %s before, %s %2$s after."
                          .formatted(before.get(), currency, after.get())));
    }

    private static String names(List<String> nodes) {
      return nodes.isEmpty() ? "none" : String.join(", ", nodes);
    }
  }

  /**
   * What follows from the members alone, for an inventory that is in doubt: those that are {@code
   * removed} or have lost their group are to leave.
   */
  public static ServerPlan ofMembers(ClusterSpec file, Inventory inventory, Set<NodeName> removed) {
    List<Member> members = new ArrayList<>();
    List<Departure> departures = new ArrayList<>();
    for (Member member : inventory.members()) {
      if (NodeGroups.isInGroup(file, member.name()) && !removed.contains(member.name())) {
        members.add(member);
      } else {
        Removal removal = new Removal(member.name(), Removal.Cause.SURPLUS, true, List.of());
        departures.add(new Departure(removal, inventory.serverOf(member), Optional.empty()));
      }
    }
    return new ServerPlan(members, List.of(), departures, List.of(), Optional.empty(), false);
  }

  public boolean isEmpty() {
    return creations.isEmpty() && departures.isEmpty() && replacements.isEmpty();
  }

  /** The departures, including those of the replacements. */
  public Stream<Departure> removals() {
    return Stream.concat(departures.stream(), replacements.stream().map(Replacement::departure));
  }

  /** The servers that an ordinary apply deletes. */
  public List<Server> deletions() {
    return departures.stream().flatMap(departure -> departure.server().stream()).toList();
  }

  /** The same with only the removals that are {@code allowed}. The other members stay. */
  public ServerPlan removingOnly(Predicate<Departure> allowed, Inventory inventory) {
    List<Departure> held = departures.stream().filter(allowed.negate()).toList();
    Stream<Member> staying =
        inventory.members().stream()
            .filter(member ->
                members.contains(member)
                    || held.stream()
                        .anyMatch(one ->
                            one.node().equals(member.name())
                                && one.server().equals(inventory.serverOf(member))));
    return new ServerPlan(
        Stream.concat(staying, members.stream()).distinct().toList(),
        creations,
        departures.stream().filter(allowed).toList(),
        replacements.stream().filter(one -> allowed.test(one.departure())).toList(),
        shortage,
        isShort);
  }

  /** The same without any server that is still to be created, because of {@code why}. */
  public ServerPlan withoutCreations(Failure why) {
    return new ServerPlan(
        members,
        List.of(),
        departures,
        List.of(),
        Optional.of(why),
        isShort || !creations.isEmpty());
  }

  /** The servers that are not ordered yet. */
  public List<Creation> orders() {
    return additions().filter(creation -> creation.begun().isEmpty()).toList();
  }

  public Summary summary(Inventory inventory, Prices prices) {
    List<Server> deleted = removals().flatMap(departure -> departure.server().stream()).toList();
    return new Summary(
        orders().stream().map(order -> order.name().value()).toList(),
        deleted.stream().map(server -> server.label(Labels.NODE)).toList(),
        prices.of(inventory),
        Prices.sum(
            Stream.of(
                    inventory.servers().stream()
                        .filter(server -> !deleted.contains(server))
                        .map(prices::of),
                    inventory.balancer().stream().map(LoadBalancer::monthly),
                    prices.newBalancer().stream().map(Offer::monthly),
                    orders().stream().map(order -> order.offers().getFirst().monthly()))
                .flatMap(some -> some)),
        prices.currency());
  }

  /**
   * The same without the alternative offers that could exceed {@code maxMonthly}. If the first
   * choices exceed it, nothing is ordered.
   */
  public ServerPlan within(Optional<Integer> maxMonthly, Inventory inventory, Prices prices) {
    return within(maxMonthly, inventory, prices, false);
  }

  /** With {@code keepsReserve}, alternatives also leave the price of the dearest server unused. */
  public ServerPlan within(
      Optional<Integer> maxMonthly, Inventory inventory, Prices prices, boolean keepsReserve) {
    if (maxMonthly.isEmpty() || (orders().isEmpty() && prices.newBalancer().isEmpty())) {
      return this;
    }
    Optional<BigDecimal> after = summary(inventory, prices).after();
    Optional<BigDecimal> left =
        after
            .map(BigDecimal.valueOf(maxMonthly.get())::subtract)
            .filter(rest -> rest.signum() >= 0);
    if (left.isEmpty()) {
      String cost =
          after
              .map(
                  price -> "the servers would cost " + price + " " + prices.currency() + " a month")
              .orElse("the provider does not give a price for every server");
      return withoutCreations(
          new Failure.Refused(
              ServerError.MONTHLY_LIMIT_EXCEEDED,
              "provider.maxMonthly is %d, but %s".formatted(maxMonthly.get(), cost),
              "No server was created. Raise or remove the limit, ask for less, or delete stray"
                  + " servers."));
    }
    BigDecimal dearest =
        orders().stream()
            .flatMap(order -> order.offers().getFirst().monthly().stream())
            .reduce(prices.dearestOf(inventory), BigDecimal::max);
    BigDecimal slack =
        left.get()
            .subtract(keepsReserve ? dearest.min(left.get()) : BigDecimal.ZERO)
            .divide(BigDecimal.valueOf(Math.max(1, orders().size())), RoundingMode.DOWN);

    return new ServerPlan(
        members,
        creations.stream().map(one -> one.within(slack)).toList(),
        departures,
        replacements.stream()
            .map(one -> new Replacement(one.departure(), one.successor().within(slack)))
            .toList(),
        shortage,
        isShort);
  }

  /** The creations, and the successors of the replacements. */
  Stream<Creation> additions() {
    return Stream.concat(creations.stream(), replacements.stream().map(Replacement::successor));
  }
}
