package dev.mainstay.cluster.causes;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.remote.QueryError;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.remote.SingleFlight;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Mutable: inspects the nodes on which a component appears to be down. A healthy cluster needs no
 * query.
 */
public final class FindOutages {
  /** More nodes than this have a common cause. Masters come first. */
  private static final int MAX_NODES = 20;

  private static final Duration DEADLINE = Duration.ofSeconds(30);

  /** A controller restarts whenever it loses its Lease, which is no problem. */
  private static final Duration RESTART = Duration.ofSeconds(45);

  private final RemoteScripts scripts;
  private final Clock clock;
  private final SingleFlight<NodeName, Optional<List<Outage>>> inspections = new SingleFlight<>();
  private Map<NodeName, List<Outage>> previous = Map.of();

  public FindOutages(Hosts hosts, Clock clock) {
    this.scripts = new RemoteScripts(hosts);
    this.clock = clock;
  }

  /**
   * A node that fails or exceeds {@code timeout} keeps its previous result, so that a watch does
   * not flicker.
   */
  public List<Outage> find(
      ClusterSpec spec, ClusterFacts facts, Duration timeout, Consumer<Problem> warn)
      throws InterruptedException {
    List<NodeSpec> suspects =
        spec.nodes().stream()
            .filter(node -> isSuspect(spec, facts, node))
            .limit(MAX_NODES)
            .toList();
    suspects.forEach(node -> inspections.begin(node.name(), () -> inspect(spec, facts, node)));
    Map<NodeName, List<Outage>> found = new LinkedHashMap<>();
    for (NodeSpec node : suspects) {
      Optional<List<Outage>> result =
          inspections.take(node.name(), timeout).flatMap(outages -> outages);
      List<Outage> known = result.orElse(previous.getOrDefault(node.name(), List.of()));
      found.put(node.name(), known);
      if (result.isEmpty() && known.isEmpty()) {
        warn.accept(
            Problem.warning(
                QueryError.OBSERVATION_FAILED,
                node.name().value(),
                "a component appears to be down, but the search for the cause failed or timed out",
                Message.of("Look for errors with %s.", mainstay("logs " + node.name()))));
      }
    }
    previous = found;
    Instant settled = clock.instant().minus(RESTART);
    return found.values().stream()
        .flatMap(List::stream)
        .filter(
            outage -> !outage.isController() || outage.since().filter(settled::isBefore).isEmpty())
        .toList();
  }

  private static boolean isSuspect(ClusterSpec spec, ClusterFacts facts, NodeSpec node) {
    return facts
        .host(node.name())
        .filter(host -> host.isProvisioned() && !host.hasOtherRole(node) && !host.wasReset())
        // These operations stop components on purpose, and the status names them.
        .filter(host ->
            !host.traces().isInDrill()
                && !host.traces().isInRestore()
                && !host.traces().isRetired())
        .filter(host ->
            !Stream.of("containerd", "kubelet", "mainstay-proxy")
                    .allMatch(host.installed()::isActive)
                || !host.runtime().staticPods().stopped().isEmpty()
                || (node.isMaster() && !host.kubernetes().ready())
                || isNotReady(spec, facts, node))
        .isPresent();
  }

  private static boolean isNotReady(ClusterSpec spec, ClusterFacts facts, NodeSpec node) {
    return facts.kubeNodeMatches(spec, node, seen -> !seen.ready() && !seen.awaitsNetwork());
  }

  private Optional<List<Outage>> inspect(ClusterSpec spec, ClusterFacts facts, NodeSpec node)
      throws InterruptedException {
    List<String> arguments =
        Stream.concat(
                Stream.of(
                    node.role().word(),
                    isNotReady(spec, facts, node) ? "not-ready" : "-",
                    facts.isReady(node) ? "ready" : "-"),
                facts.members(spec).stream()
                    .filter(other -> !other.equals(node))
                    .map(other -> spec.dnsName(other).value()))
            .toList();
    Instant start = clock.instant();
    try {
      String output =
          scripts.read(node, "finding the cause", "causes/diagnose", arguments, DEADLINE);
      return Optional.of(Outage.parse(node.name(), output, start));
    } catch (Failure unknown) {
      // The status still reports the symptoms.
      return Optional.empty();
    }
  }
}
