package dev.mainstay.server.pages;

import dev.mainstay.operations.json.LogsJson;
import dev.mainstay.operations.json.ProblemJson;
import dev.mainstay.server.health.RootCause;
import dev.mainstay.server.health.SizeHistory;
import dev.mainstay.server.http.Access;
import dev.mainstay.server.http.Call;
import dev.mainstay.server.http.Rejected;
import dev.mainstay.server.http.Reply;
import dev.mainstay.server.http.Routes;
import dev.mainstay.server.nodes.NodeQueries;
import dev.mainstay.server.nodes.NodeRow;
import dev.mainstay.server.nodes.NodesApi;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The node table, and the page of each node. The browser loads the parts that need a host
 * afterwards.
 */
public record NodePages(
    Templates templates, NodesApi nodes, NodeQueries queries, SizeHistory sizes, Clock clock) {
  private static final String NODES = "/clusters/{cluster}/nodes";
  private static final Duration REFRESH = Duration.ofSeconds(10);

  /** The page around the table. */
  public record TablePage(String filter, Live table, List<SizeChart> charts) {}

  /** One page of the table. */
  public record TableView(NodesApi.NodeList list, String filter, long skip) {
    /** The query string of the page that is {@code step} pages further. */
    public String query(int step) {
      return "?filter="
          + Show.query(filter)
          + "&skip="
          + Math.max(0, skip + (long) step * NodesApi.PAGE);
    }
  }

  /** Logs are read only after the user has chosen a {@code component}. */
  public record NodeView(
      NodesApi.NodeReport report, Live state, Optional<String> component, long minutes) {
    /** The periods to choose from, in minutes. */
    public List<Long> periods() {
      return Stream.of(5L, 15L, 60L, 360L, 1440L, 10_080L, minutes).distinct().sorted().toList();
    }
  }

  /** {@code decisive} has the lines that explain the outages of the last check. */
  public record LogView(LogsJson logs, List<String> decisive, boolean showsComponents) {
    /** A decisive line has no prefix of the journal, and may be shortened. */
    public boolean isDecisive(LogsJson.Line line) {
      return decisive.stream()
          .anyMatch(text -> line.text().contains(text.replaceFirst("(?<=.)[.]{3}$", "")));
    }

    /** The index of the newest decisive line, or -1. */
    public int lastDecisive() {
      return logs.lines().stream().map(this::isDecisive).toList().lastIndexOf(true);
    }
  }

  public void addTo(Routes routes) {
    routes.page(
        NODES,
        Access.VIEWER,
        templates.showing(
            "nodes",
            call ->
                new TablePage(
                    filter(call),
                    table(call),
                    SizeChart.of(sizes.of(call.cluster()), clock.instant()))));
    routes.page("/clusters/{cluster}/live/nodes", Access.VIEWER, templates.refreshing(this::table));
    routes.page(NODES + "/{node}", Access.VIEWER, this::node);
    routes.page(
        NODES + "/{node}/live",
        Access.VIEWER,
        templates.refreshing(call -> state(call, nodes.report(call))));
    routes.page(
        NODES + "/{node}/details",
        Access.VIEWER,
        templates.showing("parts/nodeDetails", queries::details));
    routes.page(NODES + "/{node}/logs", Access.OPERATOR, this::logs);
  }

  private static String filter(Call call) {
    return call.input().optional("filter").orElse("");
  }

  private Live table(Call call) {
    TableView view =
        new TableView(nodes.list(call), filter(call), call.input().number("skip").orElse(0L));
    return templates.live(
        "parts/nodeTable", call, view, call.inCluster("/live/nodes" + view.query(0)), REFRESH);
  }

  private Reply node(Call call) {
    NodesApi.NodeReport report = nodes.report(call);
    Optional<String> component = call.input().optional("component");
    List<String> known = NodeQueries.components(report.node().isMaster());
    if (component.isPresent() && !known.contains(component.get())) {
      throw Rejected.invalid(
          "this node has no component named " + component.get(),
          "Choose one of: " + String.join(", ", known) + ".");
    }
    return templates.page(
        "node",
        call,
        new NodeView(
            report,
            state(call, report),
            component,
            call.input().number("minutes").orElse(NodeQueries.DEFAULT_MINUTES)));
  }

  private Live state(Call call, NodesApi.NodeReport report) {
    String path = call.inCluster("/nodes/" + report.node().name() + "/live");
    return templates.live("parts/nodeState", call, report, path, REFRESH);
  }

  private Reply logs(Call call) throws InterruptedException {
    LogsJson logs = queries.logs(call);
    String component = call.input().optional("component").orElse(NodeQueries.ALL);
    boolean isAll = component.equals(NodeQueries.ALL);
    List<String> decisive = new ArrayList<>();
    for (ProblemJson problem :
        nodes.report(call).problems().orElse(List.of()).stream().flatMap(RootCause::all).toList()) {
      ProblemJson.OutageJson outage = problem.outage();
      String line = outage == null ? null : outage.logLine();
      // The line can be in the log of another component, such as the kubelet or the kernel.
      if (outage != null
          && line != null
          && NodeRow.nodeOf(problem).equals(call.parameter("node"))
          && (isAll
              || outage.component().equals(component)
              || new LogView(logs, List.of(line), false).lastDecisive() >= 0)) {
        decisive.add(line);
      }
    }
    return templates.page("parts/nodeLogs", call, new LogView(logs, decisive, isAll));
  }
}
