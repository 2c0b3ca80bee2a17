package dev.mainstay.cluster.servers;

import dev.mainstay.cluster.providers.Offer;
import dev.mainstay.cluster.providers.Server;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.provider.NodeGroup;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The changes that give a cluster the servers that its file asks for.
 *
 * @param members the nodes of the groups for an ordinary apply: all ready servers that are not
 *     deleted
 */
public record ServerPlan(
    List<Member> members,
    List<Creation> creations,
    List<Server> deletions,
    List<Replacement> replacements) {
  /**
   * A server to create.
   *
   * @param begun the server of an interrupted run
   * @param offers in the order in which they are tried; empty if it is begun
   */
  public record Creation(
      NodeName name, NodeGroup group, Optional<Server> begun, List<Offer> offers) {}

  /** The successor joins before the old node leaves. */
  public record Replacement(NodeName node, Server old, Creation successor) {}

  /** The nodes whose servers are created and deleted, and the monthly list price if it is known. */
  public record Summary(
      List<String> create,
      List<String> delete,
      Optional<BigDecimal> before,
      Optional<BigDecimal> after,
      String currency) {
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

  public boolean isEmpty() {
    return creations.isEmpty() && deletions.isEmpty() && replacements.isEmpty();
  }

  /** The same, but it deletes only the servers of the {@code confirmed} nodes. */
  public ServerPlan deletingOnly(Set<NodeName> confirmed) {
    return new ServerPlan(
        members,
        creations,
        deletions.stream().filter(server -> confirmed.contains(Labels.node(server))).toList(),
        replacements);
  }

  List<Creation> orders() {
    return Stream.concat(creations.stream(), replacements.stream().map(Replacement::successor))
        .filter(creation -> creation.begun().isEmpty())
        .toList();
  }

  public Summary summary(Inventory inventory, Prices prices) {
    List<Server> deleted =
        Stream.concat(deletions.stream(), replacements.stream().map(Replacement::old)).toList();
    return new Summary(
        orders().stream().map(order -> order.name().value()).toList(),
        deleted.stream().map(server -> server.label(Labels.NODE)).toList(),
        Prices.sum(inventory.servers().stream().map(prices::of)),
        Prices.sum(
            Stream.concat(
                inventory.servers().stream()
                    .filter(server -> !deleted.contains(server))
                    .map(prices::of),
                orders().stream().map(order -> order.offers().getFirst().monthly()))),
        prices.currency());
  }

  /**
   * The same without the alternative offers that could exceed {@code maxMonthly}.
   *
   * @throws Failure.Refused if the first choices exceed it
   */
  public ServerPlan within(Optional<Integer> maxMonthly, Inventory inventory, Prices prices) {
    if (maxMonthly.isEmpty() || orders().isEmpty()) {
      return this;
    }
    Optional<BigDecimal> after = summary(inventory, prices).after();
    BigDecimal slack =
        after
            .map(BigDecimal.valueOf(maxMonthly.get())::subtract)
            .filter(left -> left.signum() >= 0)
            .orElseThrow(() ->
                new Failure.Refused(
                    ServerError.MONTHLY_LIMIT_EXCEEDED,
                    "provider.maxMonthly is %d, but %s"
                        .formatted(
                            maxMonthly.get(),
                            after
                                .map(price ->
                                    "the servers would cost "
                                        + price
                                        + " "
                                        + prices.currency()
                                        + " a month")
                                .orElse("the provider does not give a price for every server")),
                    "No server was created. Raise or remove the limit, ask for less, or delete"
                        + " stray servers."))
            .divide(BigDecimal.valueOf(orders().size()), RoundingMode.DOWN);
    UnaryOperator<Creation> limited =
        creation ->
            new Creation(
                creation.name(),
                creation.group(),
                creation.begun(),
                creation.offers().stream()
                    .filter(offer ->
                        offer
                            .monthly()
                            .filter(price ->
                                price.compareTo(
                                        creation
                                            .offers()
                                            .getFirst()
                                            .monthly()
                                            .orElseThrow()
                                            .add(slack))
                                    <= 0)
                            .isPresent())
                    .toList());
    return new ServerPlan(
        members,
        creations.stream().map(limited).toList(),
        deletions,
        replacements.stream()
            .map(one -> new Replacement(one.node(), one.old(), limited.apply(one.successor())))
            .toList());
  }
}
