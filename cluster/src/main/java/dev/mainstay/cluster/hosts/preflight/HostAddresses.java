package dev.mainstay.cluster.hosts.preflight;

import dev.mainstay.cluster.facts.Bindings;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.HostProblems;
import dev.mainstay.cluster.facts.ProvisionError;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Networks;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.util.Set;
import java.util.TreeSet;

/** Checks that a host has the addresses that its node and pods need. */
final class HostAddresses {
  private static final String IPV6 = "net.ipv6.conf.all.forwarding";

  private HostAddresses() {}

  /** Clouds show hosts by public addresses that the hosts do not have themselves. */
  static void checkAddress(NodeSpec node, HostFacts seen, HostProblems problems) {
    Set<String> own = new TreeSet<>(seen.bindings().local());
    own.removeIf(address -> address.contains(":") != node.address().isIpv6());
    if (!own.isEmpty() && !own.contains(node.address().value())) {
      String what =
          node.ssh()
                  .name()
                  .map(name ->
                      name
                          + " resolves to "
                          + node.address()
                          + ", which is not an address of the host")
                  .orElse("this address is not configured on the host")
              + "; the host's addresses are "
              + String.join(", ", own);
      String advice =
          "A node's address must be configured on one of its interfaces. In the cluster file, use the address that the host has on the network between the nodes, for example `%s`."
              .formatted(node.lineWith(own.iterator().next()));
      // an IP address that the host does not have has always been accepted
      problems
          .all()
          .add(
              node.ssh().name().isPresent()
                  ? Problem.error(
                      ProvisionError.ADDRESS_NOT_ON_HOST, problems.where(), what, advice)
                  : Problem.warning(
                      ProvisionError.ADDRESS_NOT_ON_HOST, problems.where(), what, advice));
    }
  }

  /** What pods' second IP family needs, and IPv6 at all. */
  static void checkFamilies(
      ClusterSpec spec, NodeSpec node, HostFacts seen, HostProblems problems) {
    Networks pods = spec.network().pods();
    if (pods.of(true).isPresent()
        && seen.settings().kernel().getOrDefault(IPV6, "").equals("missing")) {
      problems.error(
          ProvisionError.IPV6_DISABLED,
          "IPv6 is disabled in the kernel, but the pod network %s needs it".formatted(pods),
          "Remove `ipv6.disable=1` from the kernel command line, then reboot the host.");
      return;
    }
    boolean isIpv6 = node.address().isIpv6();
    boolean hasNone =
        seen.bindings().local().stream().noneMatch(own -> own.contains(":") != isIpv6);
    if (pods.isDualStack()
        && (hasNone
            || Bindings.NONE.equals(seen.bindings().second().get(node.address().value())))) {
      problems.error(
          ProvisionError.DUAL_STACK_ADDRESS_MISSING,
          "has no %s address%s, but the pod network is dual-stack"
              .formatted(isIpv6 ? "IPv4" : "IPv6", hasNone ? "" : " on the node's interface"),
          "Add one to the interface that has the address %s.".formatted(node.address()));
    }
  }
}
