package dev.mainstay.server.nodes;

import dev.mainstay.cluster.logs.Component;
import dev.mainstay.cluster.logs.LogQuery;
import dev.mainstay.cluster.logs.SecretPatterns;
import dev.mainstay.cluster.nodes.details.NodeDetails;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.operations.diagnosis.LogsOperation;
import dev.mainstay.operations.diagnosis.NodeOperation;
import dev.mainstay.operations.json.LogsJson;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.server.audit.AuditLog;
import dev.mainstay.server.clusters.Workspace;
import dev.mainstay.server.clusters.Workspaces;
import dev.mainstay.server.http.Access;
import dev.mainstay.server.http.Call;
import dev.mainstay.server.http.Field;
import dev.mainstay.server.http.Rejected;
import dev.mainstay.server.http.Routes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Mutable: reads the details and the logs of a node over SSH, while the caller waits. */
public final class NodeQueries {
  /** Stands for every component. */
  public static final String ALL = "all";

  public static final long DEFAULT_MINUTES = 24 * 60;
  private static final long MAX_MINUTES = 365 * DEFAULT_MINUTES;
  private static final long DEFAULT_LINES = 500;

  /**
   * sshd drops connections if ten are logging in, and a run must still get through. Logs have their
   * own permits, so that viewers cannot block them.
   */
  private static final int PARALLEL = 3;

  private final Workspaces workspaces;
  private final AuditLog audit;
  private final Map<String, Semaphore> permits = new ConcurrentHashMap<>();

  private interface Query<T> {
    T ask(ManagedCluster cluster, NodeSpec node) throws InterruptedException;
  }

  public NodeQueries(Workspaces workspaces, AuditLog audit) {
    this.workspaces = workspaces;
    this.audit = audit;
  }

  public void addTo(Routes routes) {
    routes
        .api(
            "GET",
            "/clusters/{cluster}/nodes/{node}/details",
            Access.VIEWER,
            "Query the conditions, resources and pods of a node. A missing part is unknown.")
        .returns(NodeDetails.class, this::details);
    routes
        .api(
            "GET",
            "/clusters/{cluster}/nodes/{node}/logs",
            Access.OPERATOR,
            "Read the logs of a node's system components, with recognizable secrets masked.")
        .optional(
            "component",
            Field.Type.TEXT,
            "One of: " + String.join(", ", components(true)) + ". The default is all.")
        .optional(
            "minutes",
            Field.Type.NUMBER,
            "How far to go back. The default is " + DEFAULT_MINUTES + ".")
        .optional(
            "lines",
            Field.Type.NUMBER,
            "How many of the newest lines to return. The default is " + DEFAULT_LINES + ".")
        .returns(LogsJson.class, this::logs);
  }

  /** The values of the field {@code component}. */
  public static List<String> components(boolean isMaster) {
    return Stream.concat(
            Stream.of(ALL),
            Stream.of(Component.values())
                .filter(one -> isMaster || !one.isOnlyOnMasters())
                .map(Component::word))
        .toList();
  }

  public NodeDetails details(Call call) throws InterruptedException {
    return query(
        call, NodeDetails.class, (cluster, node) -> new NodeOperation(cluster).inspect(node));
  }

  /** The route must require the operator role. */
  public LogsJson logs(Call call) throws InterruptedException {
    String component = call.input().optional("component").orElse(ALL);
    long minutes = call.input().number("minutes", DEFAULT_MINUTES, MAX_MINUTES);
    int lines = (int) call.input().number("lines", DEFAULT_LINES, LogQuery.MAX_LINES);
    return query(
        call,
        LogsJson.class,
        (cluster, node) -> {
          String name = node.name().value();
          LogQuery query =
              LogQuery.of(
                  cluster.spec(),
                  component.equals(ALL) ? List.of(name) : List.of(name, component),
                  cluster.clock().instant().minus(Duration.ofMinutes(minutes)),
                  lines);
          audit.record(
              call, "logs.read", "%s: %s, last %s min".formatted(name, component, minutes));
          return masked(LogsJson.of(new LogsOperation(cluster).read(query)));
        });
  }

  static LogsJson masked(LogsJson logs) {
    return new LogsJson(
        logs.lines().stream()
            .map(line ->
                new LogsJson.Line(
                    line.at(), line.node(), line.component(), SecretPatterns.mask(line.text())))
            .toList(),
        logs.truncated(),
        logs.problems());
  }

  private <T> T query(Call call, Class<T> type, Query<T> query) throws InterruptedException {
    String name = call.parameter("node");
    Semaphore turn =
        permits.computeIfAbsent(
            call.cluster() + " " + type.getSimpleName(), _ -> new Semaphore(PARALLEL, true));
    if (!turn.tryAcquire(30, TimeUnit.SECONDS)) {
      throw Rejected.conflict(
          "too many requests are waiting for the nodes of this cluster", "Try again in a minute.");
    }
    try (Workspace workspace = workspaces.open(call.cluster())) {
      ManagedCluster cluster = workspace.cluster();
      NodeSpec node =
          cluster.spec().nodeCalled(name).orElseThrow(() -> Rejected.notFound("node " + name));
      return workspace.shown(query.ask(cluster, node), type);
    } finally {
      turn.release();
    }
  }
}
