package dev.mainstay.cluster.history;

import dev.mainstay.cluster.facts.HostReport;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.controller.api.GoJson;
import dev.mainstay.engine.FanOut;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Hosts;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reads runs and failovers from the masters, and failovers from a few workers. It does not need the
 * API.
 */
public record ReadHistory(Hosts hosts) {
  private static final Duration DEADLINE = Duration.ofSeconds(10);
  private static final int WORKERS = 2;

  /** The journal shows a line a little after the time of that line. */
  private static final Duration OVERLAP = Duration.ofSeconds(30);

  /**
   * What one node remembers. Consecutive readings overlap.
   *
   * @param next where the next reading starts, by the node's clock
   */
  public record NodeHistory(
      String node, List<RunRecord> runs, List<Failover> failovers, Instant next) {}

  /**
   * A node that cannot be read is left out.
   *
   * @param since by node; a missing node is read from the beginning
   */
  public List<NodeHistory> read(List<NodeSpec> reachable, Map<String, Instant> since)
      throws InterruptedException {
    return FanOut.present(
        Stream.concat(
                reachable.stream().filter(NodeSpec::isMaster),
                reachable.stream().filter(node -> !node.isMaster()).limit(WORKERS))
            .toList(),
        node ->
            new Queries(hosts)
                .run(
                    node,
                    "history/read",
                    List.of(
                        String.valueOf(
                            since
                                .getOrDefault(node.name().value(), Instant.EPOCH)
                                .getEpochSecond())),
                    DEADLINE)
                .flatMap(output -> parse(node.name(), output)));
  }

  static Optional<NodeHistory> parse(NodeName node, String output) {
    HostReport lines = HostReport.parse(output);
    return lines.all("now").stream()
        .filter(now -> now.matches("[0-9]{1,12}"))
        .findFirst()
        .map(now ->
            new NodeHistory(
                node.value(),
                lines.all("run").stream()
                    .flatMap(json -> GoJson.tryRead(json, RunRecord.class).stream())
                    .filter(run -> !run.id().isEmpty())
                    .toList(),
                lines.all("failover").stream()
                    .flatMap(line -> Failover.parse(node, line).stream())
                    .toList(),
                Instant.ofEpochSecond(Long.parseLong(now)).minus(OVERLAP)));
  }
}
