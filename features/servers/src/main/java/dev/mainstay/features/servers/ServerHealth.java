package dev.mainstay.features.servers;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.features.servers.providers.Server;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Message;
import dev.mainstay.model.Problem;
import dev.mainstay.model.provider.NodeGroups;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The warnings about a cluster's servers. */
public record ServerHealth(ClusterSpec file, Inventory inventory) {
  /** The servers that cost money, but are not nodes. */
  public List<Server> strays() {
    return switch (inventory.state()) {
      case NEW, RUNNING -> inventory.unused(file);
      case UNKNOWN -> List.of();
      // The successors of the lost nodes are waiting for a restore.
      case LOST ->
          inventory
              .withMembers(
                  Stream.concat(
                          inventory.members().stream(),
                          inventory.current(file).nodes().stream().map(Member::of))
                      .toList())
              .unused(file);
    };
  }

  public List<Problem> problems(Prices prices) {
    if (!inventory.doubt().isEmpty()) {
      return Stream.concat(Stream.of(inventory.refusal()), inventory.unproven(file).stream())
          .map(failure -> failure.asProblem().asWarning())
          .toList();
    }
    List<Problem> problems =
        new ArrayList<>(strays().stream().map(server -> stray(server, prices, List.of())).toList());
    inventory.unproven(file).ifPresent(why -> problems.add(why.asProblem().asWarning()));
    unusedBalancer().ifPresent(problems::add);
    for (Member member : inventory.members()) {
      Optional<Server> server = inventory.serverOf(member);
      if (server.isEmpty()) {
        problems.add(
            Problem.warning(
                ServerError.SERVER_MISSING,
                member.name().value(),
                "the provider no longer has its server",
                inventory.state() == Inventory.State.LOST
                    ? Message.from(
                        "No master is left, so the cluster must be rebuilt from a backup.")
                    : Message.of("Run %s to replace the node.", mainstay("apply"))));
      } else if (NodeGroups.groupOf(file, member.name())
          .filter(group -> Labels.isOutdated(server.get(), NodeGroups.machineOf(file, group)))
          .isPresent()) {
        problems.add(
            Problem.warning(
                ServerError.SERVER_OUTDATED,
                member.name().value(),
                "its server does not match `machine`",
                Message.of("Run %s to replace the node.", mainstay("apply"))));
      }
    }
    aboveLimit(prices.of(inventory), prices).ifPresent(problems::add);
    return problems;
  }

  /** The warning if the {@code monthly} list price is known and exceeds {@code maxMonthly}. */
  public Optional<Problem> aboveLimit(Optional<BigDecimal> monthly, Prices prices) {
    return file.get(NodeGroups.KEY)
        .maxMonthly()
        .flatMap(limit ->
            monthly
                .filter(price -> price.compareTo(BigDecimal.valueOf(limit)) > 0)
                .map(price ->
                    Problem.warning(
                        ServerError.MONTHLY_LIMIT_EXCEEDED,
                        "provider.maxMonthly",
                        "is %d, but the servers cost %s %s a month"
                            .formatted(limit, price, prices.currency()),
                        "Mainstay creates no server above the limit, not even for a repair. Raise"
                            + " the limit, lower a count, or delete stray servers.")));
  }

  /** {@code data} is what the server is known to have. */
  public static Problem stray(Server server, Prices prices, List<Loss> data) {
    return Problem.warning(
        ServerError.SERVER_STRAY,
        server.label(Labels.NODE),
        prices.describe(server)
            + " is not a node of the cluster"
            + (data.isEmpty() ? "" : ", and has " + Loss.join(data)),
        Message.of(
            "If an apply or autopilot is adding it, wait. If an apply was interrupted, run it"
                + " again. If the server was once a node, its disk may hold data. To delete both,"
                + " run %s.",
            mainstay("apply --remove " + Labels.node(server))));
  }

  public Optional<Problem> unusedBalancer() {
    return inventory
        .balancer()
        .filter(_ -> !OwnLoadBalancer.isWanted(file))
        .map(balancer ->
            Problem.warning(
                ServerError.LOAD_BALANCER_UNUSED,
                "provider",
                "the load balancer %s (%s) still costs money, but the cluster file no longer has `expose: provider`"
                    .formatted(balancer.id(), String.join(", ", balancer.addresses())),
                Message.of(
                    "It cannot serve the site. Delete it at the provider. %s deletes it too.",
                    mainstay("destroy"))));
  }
}
