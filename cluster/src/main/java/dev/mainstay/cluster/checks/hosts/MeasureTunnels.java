package dev.mainstay.cluster.checks.hosts;

import dev.mainstay.cluster.facts.PathLimit;
import dev.mainstay.cluster.health.NodeFaults;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.engine.FanOut;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Finds the largest packet that gets through from nodes whose full-size probe stalled. The search
 * takes seconds, so it runs outside the time limit for a host and on only a few nodes.
 */
public record MeasureTunnels(Hosts hosts) {
  private static final int MOST_NODES = 16;
  private static final Duration DEADLINE = Duration.ofSeconds(30);

  /** An error for each measured node whose pods cannot send full-size packets to another. */
  public List<Problem> check(
      ClusterSpec spec, ClusterFacts facts, Map<NodeName, HostHealth> healths)
      throws InterruptedException {
    Function<NodeSpec, List<String>> peers =
        node -> healths.getOrDefault(node.name(), HostHealth.NONE).stalledPeers();
    List<NodeSpec> suspects =
        spec.nodes().stream()
            .filter(node -> !peers.apply(node).isEmpty())
            .limit(MOST_NODES)
            .toList();
    Map<NodeName, List<PathLimit>> limits = new HashMap<>();
    Queries queries = new Queries(hosts);
    FanOut.byItem(
            suspects,
            MOST_NODES,
            node -> queries.run(node, "checks/hosts/tunnel-mtu", peers.apply(node), DEADLINE))
        .forEach((node, output) -> limits.put(node.name(), PathLimit.parseAll(output.orElse(""))));
    return NodeFaults.pathLimits(spec, facts, limits);
  }
}
