package dev.mainstay.cluster.failover;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mainstay.cluster.etcd.members.Quorum;
import dev.mainstay.cluster.facts.HostReport;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.controller.api.Json;
import dev.mainstay.controller.report.NodeReport;
import dev.mainstay.controller.report.Report;
import dev.mainstay.engine.FanOut;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * What the node controllers report, by master. A master is missing if it did not respond, or if its
 * service is not running.
 */
public record ControllerReports(Map<NodeName, Controller> byMaster) {
  private static final Duration DEADLINE = Duration.ofSeconds(10);

  /** A controller writes its report every five seconds. */
  private static final long FRESH_SECONDS = 20;

  /** After a gap in the evidence, a node that has rebooted with the masters gets this time. */
  private static final Duration UNINTERRUPTED = Duration.ofMinutes(5);

  /**
   * One running service.
   *
   * @param report empty if it is missing or outdated
   * @param isEarlier whether it is the shell service of an earlier release
   */
  public record Controller(long runningSeconds, Optional<Report> report, boolean isEarlier) {}

  public ControllerReports {
    byMaster = Collections.unmodifiableMap(new TreeMap<>(byMaster));
  }

  public static ControllerReports query(Queries queries, ClusterSpec spec, List<NodeSpec> masters)
      throws InterruptedException {
    Map<NodeName, Controller> controllers = new ConcurrentHashMap<>();
    FanOut.map(
        masters,
        masters.size() + 1,
        master ->
            queries
                .run(master, "failover/report", List.of(), DEADLINE)
                .flatMap(output -> parse(spec, output))
                .map(controller -> controllers.put(master.name(), controller)));
    return new ControllerReports(controllers);
  }

  /** Reads the output of {@code report.sh}. */
  static Optional<Controller> parse(ClusterSpec spec, String output) {
    HostReport lines = HostReport.parse(output);
    Function<String, String> value = key -> String.join("", lines.all(key)).strip();
    if (!value.apply("started").matches("\\d{1,12}")) {
      return Optional.empty();
    }
    boolean isEarlier = lines.has("earlier");
    Optional<Report> report;
    try {
      report =
          isEarlier
              ? Optional.of(ofEarlier(spec, lines.all("dead")))
              : Math.abs(Long.parseLong(value.apply("age"))) > FRESH_SECONDS
                  ? Optional.empty()
                  : Optional.of(Json.read(value.apply("report").getBytes(UTF_8), Report.class));
    } catch (IllegalArgumentException unreadable) {
      report = Optional.empty();
    }
    return Optional.of(new Controller(Long.parseLong(value.apply("started")), report, isEarlier));
  }

  /** The shell service of earlier releases reports only for how long it has seen a node dead. */
  private static Report ofEarlier(ClusterSpec spec, List<String> dead) {
    Map<String, NodeReport> nodes = new HashMap<>();
    for (String line : dead) {
      long seconds = Long.parseLong(line.replaceFirst(".* ", ""));
      spec.nodeNameOf(line.replaceFirst(" .*", ""))
          .ifPresent(name ->
              nodes.put(
                  name.value(),
                  new NodeReport(
                      NodeReport.Contact.SUSPECTED,
                      seconds,
                      NodeReport.Progress.NONE,
                      new NodeReport.Absence("", seconds, seconds, 0))));
    }
    return new Report(0, 0, List.of(), Map.of(), nodes);
  }

  /** How many masters have a current report. */
  public int size() {
    return (int)
        byMaster.values().stream().filter(controller -> controller.report().isPresent()).count();
  }

  /** What the masters that miss {@code node} know about it. */
  public List<NodeReport> about(NodeName node) {
    return byMaster.values().stream()
        .flatMap(controller -> controller.report().stream())
        .flatMap(report -> Stream.ofNullable(report.nodes().get(node.value())))
        .toList();
  }

  /**
   * How long it takes at least until a majority of all {@code masters} has seen no sign of life
   * from {@code node} for {@code time}. Empty if fewer of them miss it.
   */
  public Optional<Duration> untilAbsentFor(Duration time, NodeName node, int masters) {
    long uninterrupted = Math.min(time.toSeconds(), UNINTERRUPTED.toSeconds());
    return about(node).stream()
        .filter(report ->
            report.contact().isSilent() || !report.absence().equals(NodeReport.Absence.NONE))
        .map(NodeReport::absence)
        .map(absence ->
            Math.max(
                absence.heldSeconds(),
                Math.max(
                    time.toSeconds() - absence.seconds(),
                    uninterrupted - absence.uninterruptedSeconds())))
        .sorted()
        // A single master cannot tell a dead node from a broken link.
        .skip(Math.max(2, Quorum.of(masters)) - 1L)
        .findFirst()
        .map(Duration::ofSeconds);
  }
}
