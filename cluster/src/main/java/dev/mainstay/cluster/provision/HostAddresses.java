package dev.mainstay.cluster.provision;

import dev.mainstay.cluster.hosts.Bindings;
import dev.mainstay.cluster.hosts.HostFacts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Networks;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Whether a host has the addresses that its node and its pods need. */
final class HostAddresses {
  private static final String IPV6 = "net.ipv6.conf.all.forwarding";

  private HostAddresses() {}

  /** Clouds show hosts by public addresses that the hosts do not have themselves. */
  static void checkAddress(NodeSpec node, HostFacts seen, String where, List<Problem> problems) {
    Set<String> own = new TreeSet<>(seen.bindings().local());
    own.removeIf(address -> address.contains(":") != node.address().isIpv6());
    if (!own.isEmpty() && !own.contains(node.address().value())) {
      String what =
          node.ssh()
                  .name()
                  .map(name ->
                      name + " resolves to " + node.address() + ", which the host does not have.")
                  .orElse("does not have that address itself.")
              + " Its addresses are "
              + String.join(", ", own);
      String advice =
          "nodes must reach each other at their own addresses. Write the one on their common"
              + " network, for example: "
              + node.lineWith(own.iterator().next());
      // an IP address that the host does not have has always been accepted
      problems.add(
          node.ssh().name().isPresent()
              ? Problem.error(where, what, advice)
              : Problem.warning(where, what, advice));
    }
  }

  /** What pods' second IP family needs, and IPv6 at all. */
  static void checkFamilies(
      ClusterSpec spec, NodeSpec node, HostFacts seen, String where, List<Problem> problems) {
    Networks pods = spec.network().pods();
    if (pods.of(true).isPresent()
        && seen.settings().kernel().getOrDefault(IPV6, "").equals("missing")) {
      problems.add(
          Problem.error(
              where,
              "its kernel has IPv6 switched off, which the pods' network " + pods + " needs",
              "take ipv6.disable=1 out of the kernel's command line, and reboot it"));
      return;
    }
    boolean isIpv6 = node.address().isIpv6();
    boolean hasNone =
        seen.bindings().local().stream().noneMatch(own -> own.contains(":") != isIpv6);
    if (pods.isDualStack()
        && (hasNone
            || Bindings.NONE.equals(seen.bindings().second().get(node.address().value())))) {
      problems.add(
          Problem.error(
              where,
              "has no %s address%s, and pods are to have both IP families"
                  .formatted(isIpv6 ? "IPv4" : "IPv6", hasNone ? "" : " on the node's interface"),
              "give it one on the interface that has " + node.address()));
    }
  }
}
