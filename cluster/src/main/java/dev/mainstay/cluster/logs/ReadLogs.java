package dev.mainstay.cluster.logs;

import dev.mainstay.cluster.facts.HostReport;
import dev.mainstay.cluster.remote.PodCommands;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.FanOut;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Hosts;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads logs once. A node that fails does not hide the lines of the others. */
public record ReadLogs(Hosts hosts) {
  private static final Duration DEADLINE = Duration.ofSeconds(60);
  private static final Pattern LINE =
      Pattern.compile("(\\d{1,12})\\.(\\d{6}) (\\S+) ?(.*)", Pattern.DOTALL);

  /** The lines of one node, and its time before it read them; empty if it has failed. */
  record Reading(Logs logs, Optional<Instant> now) {}

  public Logs read(LogQuery query) throws InterruptedException {
    return Logs.merge(
        FanOut.map(
            query.nodes(),
            node -> read(node, query.components(), query.since(), query.limit()).logs()),
        query.limit());
  }

  Reading read(NodeSpec node, List<Component> components, Instant since, int limit)
      throws InterruptedException {
    List<String> arguments =
        Stream.concat(
                Stream.of(String.valueOf(since.getEpochSecond()), String.valueOf(limit)),
                components.stream()
                    .filter(component -> component.runsOn(node))
                    .map(Component::argument))
            .toList();
    HostReport output;
    try {
      output =
          HostReport.parse(
              new RemoteScripts(hosts)
                  .read(node, "reading logs", "logs/read", arguments, DEADLINE));
    } catch (Failure failure) {
      return new Reading(new Logs(List.of(), false, List.of(failure)), Optional.empty());
    }
    PodCommands kubeletLog = new PodCommands();
    return new Reading(
        new Logs(
            output.all("line").stream()
                .flatMap(line -> parse(node.name(), line, kubeletLog).stream())
                .toList(),
            output.has("truncated"),
            output.all("unreadable").stream()
                .map(component -> unreadable(node, component))
                .toList()),
        output.first("now").map(now -> Instant.ofEpochSecond(Long.parseLong(now))));
  }

  private static Failure unreadable(NodeSpec node, String component) {
    return new Failure.Failed(
        LogError.LOG_UNREADABLE,
        node.label(),
        "cannot read the whole log of " + component,
        "Check the journal and /var/log/pods on the host.");
  }

  private static Optional<LogLine> parse(NodeName node, String line, PodCommands kubeletLog) {
    Matcher parts = LINE.matcher(line);
    return parts.matches()
        ? Component.parse(parts.group(3))
            .map(component ->
                new LogLine(
                    Instant.ofEpochSecond(
                        Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2)) * 1000),
                    node,
                    component,
                    LogLine.printable(
                        component == Component.KUBELET
                            ? kubeletLog.maskNext(parts.group(4))
                            : PodCommands.mask(parts.group(4)))))
        : Optional.empty();
  }
}
