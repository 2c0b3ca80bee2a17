package dev.mainstay.features.ingress;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.features.servers.providers.LoadBalancer;
import dev.mainstay.model.Address;
import dev.mainstay.model.BuiltInAddon;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.IngressSpec;
import dev.mainstay.model.IngressSpec.Exposure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.provider.NodeGroups;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The addresses that DNS must have. Those of scaled nodes never belong to them. All methods are
 * pure.
 */
public final class PublicAddresses {
  private PublicAddresses() {}

  /** Empty if Mainstay does not know them. */
  static List<String> of(ClusterSpec spec) {
    IngressSpec ingress = IngressSpec.of(spec);
    Stream<String> all =
        ingress.isExposedBy(Exposure.PROVIDER)
            ? spec.get(LoadBalancer.KEY).stream().flatMap(balancer -> balancer.addresses().stream())
            : ingress.servingAmong(spec.nodes()).stream()
                .filter(node -> node.hasKnownAddress() && !NodeGroups.isScaled(spec, node.name()))
                .map(PublicAddresses::of);
    return all.map(PublicAddresses::canonical).distinct().sorted().toList();
  }

  /** A node in a private network has its public address as that of its login. */
  private static String of(NodeSpec node) {
    return node.ssh().address().flatMap(Address::parse).orElse(node.address()).value();
  }

  static String canonical(String address) {
    return Address.parse(address).map(Address::value).orElse(address);
  }

  /** A paragraph with the DNS records, which begins with a line break; empty without addresses. */
  public static String records(ClusterSpec spec) {
    List<String> addresses = of(spec);
    if (addresses.isEmpty()) {
      return "";
    }
    List<String> domains =
        IngressSpec.of(spec).https().map(IngressSpec.Https::domains).orElse(List.of());
    if (domains.isEmpty()) {
      return addresses.stream()
          .sorted(Comparator.comparing(address -> address.contains(":")))
          .collect(Collectors.joining(", ", "\nThe ingress listens at ", ""));
    }
    return domains.stream()
        .flatMap(domain ->
            addresses.stream()
                .map(address ->
                    "\n    %s  %s  %s"
                        .formatted(domain, address.contains(":") ? "AAAA" : "A", address)))
        .collect(Collectors.joining("", "\nThe ingress needs these DNS records:", ""));
  }

  /** The warning for a plan that takes a cluster from {@code before} to {@code after}. */
  public static Optional<Problem> change(ClusterSpec before, ClusterSpec after) {
    IngressSpec ingress = IngressSpec.of(before);
    if (ingress.expose().isEmpty()) {
      return Optional.of(
              Problem.warning(
                  IngressError.PUBLIC_ADDRESSES_CHANGE,
                  "addons.ingress",
                  "with `expose`, the Service `traefik` has no external address and no node ports"
                      + " by default, and Traefik takes ports 80 and 443 from other programs on its"
                      + " nodes",
                  "To keep the Service as it is, set `values: {service: {type: LoadBalancer}}`."))
          .filter(_ ->
              before.has(BuiltInAddon.INGRESS)
                  && IngressSpec.of(after).expose().isPresent()
                  && !after.has(BuiltInAddon.LOAD_BALANCER));
    }
    if (LoadBalancer.isAwaited(after)) {
      return ingress.isExposedBy(Exposure.NODES)
          ? warning(List.of("the address of the load balancer"), of(before))
          : Optional.empty();
    }
    List<String> old = of(before.with(LoadBalancer.KEY, after.get(LoadBalancer.KEY)));
    List<String> next = of(after);
    return warning(
        next.stream().filter(address -> !old.contains(address)).toList(),
        old.stream().filter(address -> !next.contains(address)).toList());
  }

  /** The same for a plan that creates servers, whose addresses are not known yet. */
  public static Optional<Problem> changeOfServers(
      ClusterSpec spec, List<NodeSpec> created, List<NodeName> deleted) {
    IngressSpec ingress = IngressSpec.of(spec);
    if (!ingress.isExposedBy(Exposure.NODES)) {
      return Optional.empty();
    }
    return warning(
        created.stream()
            .filter(node ->
                ingress.isServedBy(node, spec.nodes()) && !NodeGroups.isScaled(spec, node.name()))
            .map(node -> "the address of " + node.name())
            .toList(),
        ingress.servingAmong(spec.nodes()).stream()
            .filter(
                node -> deleted.contains(node.name()) && !NodeGroups.isScaled(spec, node.name()))
            .map(PublicAddresses::of)
            .toList());
  }

  private static Optional<Problem> warning(List<String> added, List<String> removed) {
    String what =
        Stream.of(
                added.isEmpty() ? "" : "add " + String.join(", ", added),
                removed.isEmpty() ? "" : "remove " + String.join(", ", removed))
            .filter(part -> !part.isEmpty())
            .collect(Collectors.joining("; "));
    return Optional.of(
            Problem.warning(
                IngressError.PUBLIC_ADDRESSES_CHANGE,
                "addons.ingress",
                "this plan changes the addresses that DNS must have: " + what,
                Message.of(
                    "Clients fail at a removed address until their cached records expire, so lower"
                        + " the TTL first. Afterwards, %s prints all records.",
                    mainstay("apply"))))
        .filter(_ -> !what.isEmpty());
  }
}
