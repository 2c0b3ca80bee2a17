package dev.mainstay.cluster.discovery;

import dev.mainstay.model.AddonSource;
import dev.mainstay.model.Address;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.autopilot.AutopilotSpec;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Selects the addresses at which a machine of a cluster may be. */
final class SearchRanges {
  private SearchRanges() {}

  static List<Address> addresses(ClusterSpec spec, List<Cidr> ranges) {
    if (new AutopilotSpec.Addresses(ranges).exceedLimit()) {
      throw new Failure.Usage(
          DiscoveryError.SEARCH_RANGE_TOO_LARGE,
          "the search ranges have more than " + AutopilotSpec.Addresses.LIMIT + " addresses",
          "Specify only the ranges from which the hosts get their addresses.");
    }
    return ranges.stream()
        .filter(range -> range.isIpv6() == spec.masters().getFirst().address().isIpv6())
        .flatMap(SearchRanges::hostsOf)
        .distinct()
        .filter(address -> address.isOfAHost() && !isFloating(spec, address))
        .toList();
  }

  private static Stream<Address> hostsOf(Cidr range) {
    int size = 1 << ((range.isIpv6() ? 128 : 32) - range.prefix());
    // IPv6 and point-to-point networks have no network address and no broadcast address.
    int reserved = range.isIpv6() || size <= 2 ? 0 : 1;
    return IntStream.range(reserved, size - reserved).mapToObj(range::address);
  }

  /** Whether a node may hold {@code address} in addition to its own. */
  private static boolean isFloating(ClusterSpec spec, Address address) {
    return spec.endpoints().virtualIp().equals(Optional.of(address))
        || spec.addons().stream()
            .anyMatch(addon ->
                addon.source() instanceof AddonSource.BuiltIn builtIn
                    && builtIn.addresses().stream().anyMatch(pool -> pool.contains(address)));
  }
}
