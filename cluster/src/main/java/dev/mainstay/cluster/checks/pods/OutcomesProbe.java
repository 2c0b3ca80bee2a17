package dev.mainstay.cluster.checks.pods;

import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.StatusProbe;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.remote.SingleFlight;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Mutable: keeps a watch responsive. While a slow check runs, the status shows the previous result.
 */
final class OutcomesProbe implements StatusProbe {
  private static final Duration FIRST = Duration.ofMinutes(3);

  private final RemoteScripts remote;
  private final Clock clock;
  private final SingleFlight<List<NodeSpec>, List<Problem>> checks = new SingleFlight<>();
  private final Map<List<NodeSpec>, List<Problem>> results = new HashMap<>();

  OutcomesProbe(RemoteScripts remote, Clock clock) {
    this.remote = remote;
    this.clock = clock;
  }

  @Override
  public StatusProbe.Findings finish(ClusterState cluster, Duration timeout)
      throws InterruptedException {
    List<NodeSpec> nodes = cluster.spec().nodes();
    checks.take(nodes, Duration.ZERO).ifPresent(late -> results.put(nodes, late));
    checks.begin(nodes, new CheckOutcomes(remote, cluster, clock)::problems);
    checks
        .take(nodes, results.containsKey(nodes) ? timeout : FIRST)
        .ifPresent(found -> results.put(nodes, found));
    return new StatusProbe.Findings(
        results.getOrDefault(
            nodes, List.of(CheckOutcomes.unknown("network", "the pod network in time"))));
  }
}
