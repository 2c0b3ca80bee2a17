package dev.mainstay.cluster.virtualip;

import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.model.Address;
import dev.mainstay.model.AddressRange;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import java.util.List;
import java.util.Optional;

/** Checks that the masters can hold the virtual IP, and that no other machine uses it. */
public final class CheckVirtualIp {
  private static final String KEY = "virtualIP";
  private static final String CHOOSE = "Choose an unused address in the subnet of the masters.";

  private final Queries queries;

  public CheckVirtualIp(Hosts hosts) {
    this(new Queries(hosts));
  }

  CheckVirtualIp(Queries queries) {
    this.queries = queries;
  }

  /** The errors that forbid the address; none without a virtual IP. */
  public List<Problem> check(ClusterSpec spec, ClusterFacts facts) throws InterruptedException {
    if (spec.endpoints().virtualIp().isEmpty()) {
      return List.of();
    }
    Address address = spec.endpoints().virtualIp().get();
    List<MasterView> views = MasterView.all(queries, spec, facts, address);
    List<MasterView> inspected = views.stream().filter(MasterView::isInspected).toList();
    List<Problem> outside =
        inspected.stream().flatMap(view -> outside(view, address).stream()).toList();
    if (!outside.isEmpty()
        || inspected.isEmpty()
        || views.stream().anyMatch(MasterView::isConfigured)) {
      return outside;
    }
    return user(inspected, address).stream()
        .map(user ->
            Problem.error(
                VirtualIpError.VIRTUAL_IP_IN_USE,
                KEY,
                address + " is already in use by " + user,
                CHOOSE))
        .toList();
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

  private Optional<String> user(List<MasterView> views, Address address) {
    return views.stream()
        .filter(MasterView::holds)
        .map(view -> view.master().label())
        .findFirst()
        .or(() ->
            queries
                .run(
                    views.getFirst().master(),
                    "virtualip/probe",
                    List.of(address.value()),
                    MasterView.DEADLINE)
                .lines()
                .findFirst()
                .map(mac -> "the machine with the MAC address " + mac));
  }
}
