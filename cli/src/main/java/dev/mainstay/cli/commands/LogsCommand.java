package dev.mainstay.cli.commands;

import dev.mainstay.cli.options.ClusterCommand;
import dev.mainstay.cli.options.Since;
import dev.mainstay.cli.terminal.ExitCode;
import dev.mainstay.cluster.logs.LogQuery;
import dev.mainstay.cluster.logs.Logs;
import dev.mainstay.operations.diagnosis.LogsOperation;
import dev.mainstay.operations.json.Json;
import dev.mainstay.operations.json.LogsJson;
import dev.mainstay.operations.run.ManagedCluster;
import java.time.Instant;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "logs",
    description =
        "Show the logs of system components, merged by time across nodes. They are read over SSH,"
            + " so the API can be down. Exits with 4 if a log cannot be read.")
public final class LogsCommand extends ClusterCommand {
  private static final int DEFAULT_LINES = 200;

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "NODE",
      description = "A node in the cluster file (default: all nodes, up to 50).")
  @Nullable String node;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "COMPONENT",
      description =
          "etcd, kube-apiserver, kube-controller-manager, kube-scheduler, kubelet, containerd,"
              + " kube-proxy, flannel, cilium, coredns, kernel, proxy (the local proxy) or mainstay"
              + " (its other services). The default is all of them.")
  @Nullable String component;

  @Option(
      names = "--since",
      paramLabel = "TIME",
      description =
          "Show only lines since a duration such as 15m, or a time such as 2026-12-31T03:00:00Z.")
  @Nullable String since;

  @Option(
      names = "--tail",
      paramLabel = "N",
      description = "Show the newest N lines, up to 10000 (default: 200, or 10000 with --since).")
  @Nullable Integer tail;

  @Option(
      names = "--follow",
      description =
          "Keep showing new lines until you press Ctrl-C. With -o json, print one document per"
              + " line.")
  boolean follow;

  private boolean hasShown;

  @Override
  public Integer call() throws InterruptedException {
    Instant start = since == null ? Instant.EPOCH : Since.parse(since, session().clock().instant());
    ManagedCluster cluster = options.cluster();
    LogQuery query =
        LogQuery.of(
            cluster.spec(),
            Stream.concat(Stream.ofNullable(node), Stream.ofNullable(component)).toList(),
            start,
            Objects.requireNonNullElse(tail, since == null ? DEFAULT_LINES : LogQuery.MAX_LINES));
    if (follow) {
      new LogsOperation(cluster).follow(query, this::show);
      return ExitCode.DONE;
    }
    Logs logs = new LogsOperation(cluster).read(query);
    if (options.json()) {
      terminal().showJson(LogsJson.of(logs));
    } else if (logs.lines().isEmpty() && logs.failures().isEmpty()) {
      tell(
          "No log lines were found in this period. If the component should be running, check"
              + " the log of the kubelet.");
    } else {
      show(logs);
    }
    return logs.failures().isEmpty() ? ExitCode.DONE : ExitCode.UNREACHABLE;
  }

  /** Returns false if the output was closed. */
  private boolean show(Logs logs) {
    LogsJson.of(logs)
        .lines()
        .forEach(line -> terminal().out().println(options.json() ? Json.line(line) : line));
    boolean isOpen = !terminal().out().checkError(); // which also flushes
    if (logs.isTruncated() && (hasShown || (since != null && tail == null))) {
      tell("Some lines were left out, because there are too many. Name a node and a component.");
    }
    terminal().report(logs.failures());
    hasShown = true;
    return isOpen;
  }
}
