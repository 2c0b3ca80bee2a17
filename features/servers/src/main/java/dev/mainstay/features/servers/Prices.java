package dev.mainstay.features.servers;

import com.fasterxml.jackson.annotation.JsonIgnore;
import dev.mainstay.features.servers.providers.LoadBalancer;
import dev.mainstay.features.servers.providers.Offer;
import dev.mainstay.features.servers.providers.Provider;
import dev.mainstay.features.servers.providers.Server;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.MachineSpec;
import dev.mainstay.model.provider.NodeGroups;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The list prices of a provider.
 *
 * @param newBalancer the load balancer that has yet to be created
 */
public record Prices(List<Offer> offers, @JsonIgnore Optional<Offer> newBalancer) {
  public Prices {
    newBalancer = Objects.requireNonNullElse(newBalancer, Optional.empty());
  }

  public Prices(List<Offer> offers) {
    this(offers, Optional.empty());
  }

  /** Queries the offers for all groups of {@code file}. */
  public static Prices query(Provider provider, ClusterSpec file) throws InterruptedException {
    NodeGroups groups = file.get(NodeGroups.KEY);
    return new Prices(
        provider.offers(
            new MachineSpec(
                groups.groups().stream()
                    .flatMap(group -> NodeGroups.machineOf(file, group).types().stream())
                    .distinct()
                    .toList(),
                locations(file),
                groups.machine().image())));
  }

  static List<String> locations(ClusterSpec file) {
    NodeGroups groups = file.get(NodeGroups.KEY);
    return Stream.concat(
            Stream.of(groups.machine()),
            groups.groups().stream().map(group -> NodeGroups.machineOf(file, group)))
        .flatMap(machine -> machine.locations().stream())
        .distinct()
        .toList();
  }

  /**
   * What can be ordered for {@code machine}, in the order of its types and then of its locations.
   */
  public List<Offer> available(MachineSpec machine) {
    return machine.types().stream()
        .flatMap(
            type -> machine.locations().stream().flatMap(location -> find(type, location).stream()))
        .filter(Offer::isAvailable)
        .toList();
  }

  /**
   * The monthly list price of everything in {@code inventory}; empty if a part of it is unknown.
   */
  public Optional<BigDecimal> of(Inventory inventory) {
    return sum(
        Stream.concat(
            inventory.servers().stream().map(this::of),
            inventory.balancer().stream().map(LoadBalancer::monthly)));
  }

  /** The highest known price of a server in {@code inventory}, or zero. */
  public BigDecimal dearestOf(Inventory inventory) {
    return inventory.servers().stream()
        .flatMap(server -> of(server).stream())
        .reduce(BigDecimal.ZERO, BigDecimal::max);
  }

  Optional<Offer> find(String type, String location) {
    return offers.stream()
        .filter(offer -> offer.type().equals(type) && offer.location().equals(location))
        .findFirst();
  }

  Optional<BigDecimal> of(Server server) {
    return find(server.type(), server.location())
        .flatMap(Offer::monthly)
        .or(() ->
            Optional.of(server.label(Labels.PRICE))
                .filter(text -> text.matches("\\d+") && !offers.isEmpty())
                .map(text -> new BigDecimal(text).movePointLeft(2)));
  }

  /** Empty if one of them is unknown. */
  static Optional<BigDecimal> sum(Stream<Optional<BigDecimal>> prices) {
    return prices
        .reduce(
            Optional.of(BigDecimal.ZERO),
            (sum, price) -> sum.flatMap(known -> price.map(known::add)))
        .map(sum -> sum.setScale(2, RoundingMode.HALF_UP));
  }

  public String currency() {
    return offers.stream().map(Offer::currency).findFirst().orElse("");
  }

  public String describe(Server server) {
    return "the server %s (ID %s, %s in %s%s)"
        .formatted(
            server.name(), server.id(), server.type(), server.location(), suffix(of(server)));
  }

  String describe(Offer offer) {
    return offer.type() + " in " + offer.location() + suffix(offer.monthly());
  }

  private String suffix(Optional<BigDecimal> price) {
    return price
        .map(known ->
            ", %s %s a month".formatted(known.setScale(2, RoundingMode.HALF_UP), currency()))
        .orElse("");
  }
}
