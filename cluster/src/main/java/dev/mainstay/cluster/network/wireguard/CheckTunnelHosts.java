package dev.mainstay.cluster.network.wireguard;

import dev.mainstay.cluster.facts.HostReport;
import dev.mainstay.cluster.facts.TunnelState;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.engine.FanOut;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NetworkSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.ProblemSummary;
import dev.mainstay.model.file.PodEncryptionKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds the hosts on which WireGuard cannot run, would be slow, or would cut off other traffic. */
record CheckTunnelHosts(Queries queries, ClusterSpec spec, ClusterFacts facts) {

  private static final Duration DEADLINE = Duration.ofSeconds(30);
  private static final int SMALLEST_IPV6_MTU = 1280;

  List<Problem> check(List<NodeSpec> nodes) throws InterruptedException {
    List<String> networks = spec.network().pods().all().stream().map(Cidr::toString).toList();
    return problems(
        FanOut.byItem(
            nodes,
            FanOut.WINDOW,
            node -> queries.run(node, "network/wireguard/check", networks, DEADLINE)));
  }

  /** Reads what {@code check.sh} has printed on each host. */
  List<Problem> problems(Map<NodeSpec, Optional<String>> outputs) {
    List<Problem> problems = new ArrayList<>();
    List<String> userspace = new ArrayList<>();
    outputs.forEach((node, output) -> {
      if (output.isEmpty()) {
        problems.add(Queries.unchecked(node.label(), "whether the host can run WireGuard"));
        return;
      }
      HostReport found = HostReport.parse(output.get());
      Optional<String> obstacle =
          PodEncryptionKey.usesCilium(spec)
              ? Optional.of("Cilium needs WireGuard in the kernel, which this host does not have")
                  .filter(_ -> found.has("no-module"))
              : obstacle(node, found);
      obstacle.ifPresent(what ->
          problems.add(
              Problem.error(
                  WireGuardError.WIREGUARD_UNSUPPORTED,
                  node.label(),
                  what,
                  "Change that, or set `network.encrypt` to false to send the traffic of pods in"
                      + " clear text.")));
      if (obstacle.isEmpty() && found.has("no-module")) {
        userspace.add(node.name().value());
      }
    });
    if (!userspace.isEmpty()) {
      problems.add(
          Problem.warning(
              WireGuardError.WIREGUARD_IN_USERSPACE,
              "network.encrypt",
              "the kernel has no WireGuard on %s, so the slower wireguard-go encrypts the traffic of pods there"
                  .formatted(ProblemSummary.names(userspace)),
              "For more throughput, install a kernel with the module wireguard, and reboot."));
    }
    return problems;
  }

  private Optional<String> obstacle(NodeSpec node, HostReport found) {
    if (found.has("no-tun")) {
      return Optional.of(
          "the host has neither WireGuard in its kernel nor the device /dev/net/tun");
    }
    if (found.has("port-in-use")) {
      return Optional.of(
          "another program uses UDP port %d, which WireGuard needs".formatted(TunnelState.PORT));
    }
    if (found.has("other-vxlan")) {
      return Optional.of(
          "the interface %s also uses UDP port 8472, and the encryption would cut it off"
              .formatted(found.one("other-vxlan")));
    }
    if (found.has("ipv6-rpfilter")) {
      return Optional.of(
          "firewalld drops IPv6 packets from the tunnel unless /etc/firewalld/firewalld.conf has"
              + " IPv6_rpfilter=loose or IPv6_rpfilter=no");
    }
    if (spec.network().plugin() == NetworkSpec.Plugin.NONE
        && facts.isNode(node)
        && (!found.has("flannel") || found.has("direct-route"))) {
      return Optional.of(
          "with `plugin: none`, only a running flannel that sends everything through VXLAN on UDP"
              + " port 8472 can be encrypted");
    }
    return mtuObstacle(spec);
  }

  static Optional<String> mtuObstacle(ClusterSpec spec) {
    int needed =
        SMALLEST_IPV6_MTU + spec.network().vxlanOverhead() + TunnelFiles.wireGuardOverhead(spec);
    return spec.network().pods().of(true).isPresent()
            && spec.network().mtu().orElse(needed) < needed
        ? Optional.of("encrypted IPv6 pods need a `network.mtu` of at least " + needed)
        : Optional.empty();
  }
}
