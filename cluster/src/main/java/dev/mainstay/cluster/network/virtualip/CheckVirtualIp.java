package dev.mainstay.cluster.network.virtualip;

import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.model.Address;
import dev.mainstay.model.AddressRange;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Checks that the masters can hold the virtual IP, and that no other machine uses it. */
public record CheckVirtualIp(Queries queries) {
  private static final String KEY = "virtualIP";
  private static final String CHOOSE = "Choose an unused address in the subnet of the masters.";

  /** The errors that forbid the address, and warnings; none without a virtual IP. */
  public List<Problem> check(ClusterSpec spec, ClusterFacts facts) throws InterruptedException {
    return check(spec, facts, UnaryOperator.identity());
  }

  /**
   * The same, but an address that the masters already have causes only warnings. Nodes do not
   * depend on it, so it must not block their repair.
   */
  public List<Problem> beforePlan(ClusterSpec spec, ClusterFacts facts)
      throws InterruptedException {
    return check(spec, facts, Problem::asWarning);
  }

  private List<Problem> check(
      ClusterSpec spec, ClusterFacts facts, UnaryOperator<Problem> ifConfigured)
      throws InterruptedException {
    if (spec.endpoints().virtualIp().isEmpty()) {
      return List.of();
    }
    Address address = spec.endpoints().virtualIp().get();
    List<MasterView> views = MasterView.all(queries, spec, facts, address);
    List<MasterView> inspected = views.stream().filter(MasterView::isInspected).toList();
    List<Problem> outside =
        inspected.stream().flatMap(view -> outside(view, address).stream()).toList();
    if (views.stream().anyMatch(MasterView::isConfigured)) {
      return Stream.concat(outside.stream(), VirtualIpHealth.splitBrain(address, views).stream())
          .map(ifConfigured)
          .toList();
    }
    List<Problem> unknown =
        views.stream()
            .filter(view -> !view.isKnown())
            .map(view -> unchecked(view.master(), address))
            .toList();
    if (!unknown.isEmpty()) {
      return unknown;
    }
    return !outside.isEmpty() || inspected.isEmpty()
        ? outside
        : inUse(inspected, address).stream().toList();
  }

  private static Optional<Problem> outside(MasterView view, Address address) {
    String master = view.master().label();
    if (view.subnet().isEmpty()) {
      return Optional.of(
          outside(
              master
                  + " does not have its node address on an interface, so it cannot hold a virtual"
                  + " IP"));
    }
    Cidr subnet = view.subnet().get();
    // DHCPv6 assigns /128 addresses, and only a route describes their subnet.
    boolean isInside = subnet.contains(address) || (address.isIpv6() && view.isOnLink());
    if (!isInside) {
      return Optional.of(
          outside("%s is outside the subnet %s of %s".formatted(address, subnet, master)));
    }
    boolean isReserved =
        address.equals(subnet.network())
            || (!address.isIpv6() && address.equals(AddressRange.of(subnet).last()));
    return isReserved
        ? Optional.of(
            outside(
                "%s is a reserved address of the subnet %s of %s"
                    .formatted(address, subnet, master)))
        : Optional.empty();
  }

  private static Problem outside(String what) {
    return Problem.error(
        VirtualIpError.VIRTUAL_IP_OUTSIDE_SUBNET,
        KEY,
        what,
        CHOOSE
            + " If the masters are in different subnets, use a load balancer and `externalEndpoint`"
            + " instead.");
  }

  private Optional<Problem> inUse(List<MasterView> views, Address address) {
    Optional<MasterView> holder = views.stream().filter(MasterView::holds).findFirst();
    if (holder.isPresent()) {
      return Optional.of(inUse(address, holder.get().master().label()));
    }
    NodeSpec master = views.getFirst().master();
    String answer =
        queries
            .run(master, "network/virtualip/probe", List.of(address.value()), MasterView.DEADLINE)
            .orElse("")
            .strip();
    return switch (answer) {
      case "free" -> Optional.empty();
      case "" -> Optional.of(unchecked(master, address));
      default -> Optional.of(inUse(address, "the machine with the MAC address " + answer));
    };
  }

  private static Problem inUse(Address address, String user) {
    return Problem.error(
        VirtualIpError.VIRTUAL_IP_IN_USE, KEY, address + " is already in use by " + user, CHOOSE);
  }

  private static Problem unchecked(NodeSpec master, Address address) {
    return Problem.error(
        VirtualIpError.VIRTUAL_IP_IN_USE,
        KEY,
        "%s could not check whether %s is in use".formatted(master.label(), address),
        "Run the same command again.");
  }
}
