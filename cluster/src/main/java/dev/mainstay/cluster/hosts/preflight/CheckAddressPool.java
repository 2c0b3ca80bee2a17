package dev.mainstay.cluster.hosts.preflight;

import dev.mainstay.cluster.facts.ProvisionError;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.model.AddonSource;
import dev.mainstay.model.AddressRange;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks that the addresses of the add-on {@code load-balancer} are in a network of the nodes. */
public record CheckAddressPool(Hosts hosts) {
  private static final Duration DEADLINE = Duration.ofSeconds(30);

  /** A warning for each range that one node, preferably a worker, reaches through a router. */
  public List<Problem> check(ClusterSpec spec, ClusterFacts facts) {
    List<AddressRange> ranges =
        spec.addons().stream()
            .flatMap(addon ->
                addon.source() instanceof AddonSource.BuiltIn builtIn
                    ? builtIn.addresses().stream()
                    : Stream.empty())
            .toList();
    Optional<NodeSpec> node = facts.reachable(spec.nodes()).reversed().stream().findFirst();
    if (ranges.isEmpty() || node.isEmpty()) {
      return List.of();
    }
    List<String> addresses = ranges.stream().map(range -> range.first().value()).toList();
    Optional<String> output =
        new Queries(hosts).run(node.get(), "hosts/preflight/routed", addresses, DEADLINE);
    if (output.isEmpty()) {
      return List.of(
          Queries.unchecked("addons.load-balancer", "whether its addresses are behind a router"));
    }
    List<String> routed = output.get().lines().toList();
    return ranges.stream()
        .filter(range -> routed.contains(range.first().value()))
        .map(range ->
            Problem.warning(
                ProvisionError.ADDRESSES_BEHIND_ROUTER,
                "addons.load-balancer",
                "%s is not in a network of %s, so clients may not reach these addresses"
                    .formatted(range, node.get().label()),
                "Use addresses from the subnet of the nodes, unless your router sends this range to"
                    + " their network."))
        .toList();
  }
}
