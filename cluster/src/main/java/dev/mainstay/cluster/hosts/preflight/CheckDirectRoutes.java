package dev.mainstay.cluster.hosts.preflight;

import dev.mainstay.cluster.facts.ProvisionError;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.engine.FanOut;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NetworkSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Checks that nodes reach each other without a router. flannel's backend {@code host-gw} uses each
 * node as the next hop for its pods, and the kernel rejects a next hop behind a router.
 */
public record CheckDirectRoutes(Hosts hosts) {
  private static final int PEERS = 16;
  private static final Duration DEADLINE = Duration.ofSeconds(30);

  /** An error for each new host, and a warning for each moved node, that is behind a router. */
  public List<Problem> check(ClusterSpec spec, ClusterFacts facts) throws InterruptedException {
    if (spec.network().backend() != NetworkSpec.Backend.HOST_GW) {
      return List.of();
    }
    List<NodeSpec> arriving =
        spec.nodes().stream()
            .filter(node ->
                facts.hostMatches(
                    node, host -> !host.bindings().settled().equals(node.address().value())))
            .toList();
    return FanOut.present(arriving, node -> check(spec, facts, node));
  }

  private Optional<Problem> check(ClusterSpec spec, ClusterFacts facts, NodeSpec node) {
    List<NodeSpec> peers =
        spec.nodes().stream().filter(peer -> !peer.equals(node)).limit(PEERS).toList();
    List<String> addresses = peers.stream().map(peer -> peer.address().value()).toList();
    Optional<String> output =
        new Queries(hosts).run(node, "hosts/preflight/routed", addresses, DEADLINE);
    if (output.isEmpty()) {
      return Optional.of(Queries.unchecked(node.label(), "whether the host is behind a router"));
    }
    List<String> routed = output.get().lines().toList();
    String names =
        peers.stream()
            .filter(peer -> routed.contains(peer.address().value()))
            .map(peer -> peer.name().value())
            .collect(Collectors.joining(", "));
    if (names.isEmpty()) {
      return Optional.empty();
    }
    Problem problem =
        Problem.error(
            ProvisionError.HOST_BEHIND_ROUTER,
            node.name() + " (" + node.address() + ")",
            "reaches %s through a router, but `backend: host-gw` requires all nodes to be on one layer 2 network"
                .formatted(names),
            "Connect the hosts to the same network. For a new cluster, you can use"
                + " `network.backend: vxlan` instead.");
    // A move must not be blocked, because the node is unusable until it is finished.
    return Optional.of(facts.isNode(node) ? problem.asWarning() : problem);
  }
}
