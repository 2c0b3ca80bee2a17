package dev.mainstay.server.nodes;

import dev.mainstay.operations.json.CertificatesJson;
import dev.mainstay.operations.json.ProblemJson;
import dev.mainstay.operations.json.StatusJson;
import dev.mainstay.server.clusters.Workspaces;
import dev.mainstay.server.health.Check;
import dev.mainstay.server.health.HealthApi;
import dev.mainstay.server.health.RootCause;
import dev.mainstay.server.http.Access;
import dev.mainstay.server.http.Call;
import dev.mainstay.server.http.Field;
import dev.mainstay.server.http.Rejected;
import dev.mainstay.server.http.Routes;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Shows nodes from the stored checks. It waits for no host. */
public record NodesApi(HealthApi health, Workspaces workspaces) {
  public static final int PAGE = 100;

  /**
   * One page of the matching nodes, those with problems first.
   *
   * @param next the value of {@code skip} for the next page, if there is one
   */
  public record NodeList(
      List<NodeRow> nodes,
      long matching,
      long total,
      Optional<Long> next,
      Optional<Instant> checkedAt) {}

  /**
   * What the server last found about a node. An empty optional value is unknown.
   *
   * @param problems its own, and those elsewhere that have consequences for it
   */
  public record NodeReport(
      NodeRow node,
      Optional<List<RootCause>> problems,
      Optional<List<CertificatesJson.Item>> certificates,
      Optional<Instant> checkedAt) {}

  public void addTo(Routes routes) {
    routes
        .api(
            "GET",
            "/clusters/{cluster}/nodes",
            Access.VIEWER,
            "List the nodes, those with problems first.")
        .optional(
            "filter",
            Field.Type.TEXT,
            "Words that must occur in the name, role, pool, address, state or version.")
        .optional("skip", Field.Type.NUMBER, "How many of the matching nodes to skip.")
        .returns(NodeList.class, this::list);
    routes
        .api(
            "GET",
            "/clusters/{cluster}/nodes/{node}",
            Access.VIEWER,
            "Show the state, problems and certificates of a node, as last checked.")
        .returns(NodeReport.class, this::report);
  }

  public NodeList list(Call call) {
    String filter = call.input().optional("filter").orElse("");
    long skip = call.input().number("skip").orElse(0L);
    Optional<Check> check = health.check(call);
    List<NodeRow> all =
        check.flatMap(Check::status).map(NodeRow::of).orElseGet(() -> inClusterFile(call));
    List<NodeRow> matching =
        all.stream().filter(row -> row.matches(filter)).sorted(NodeRow.PROBLEMS_FIRST).toList();
    return new NodeList(
        matching.stream().skip(skip).limit(PAGE).toList(),
        matching.size(),
        all.size(),
        Optional.of(skip + PAGE).filter(next -> next < matching.size()),
        check.map(Check::at));
  }

  public NodeReport report(Call call) {
    String name = call.parameter("node");
    Optional<Check> check = health.check(call);
    Optional<NodeRow> checked =
        check.flatMap(Check::status).flatMap(status -> find(NodeRow.of(status), name));
    return new NodeReport(
        checked
            .or(() -> find(inClusterFile(call), name))
            .orElseThrow(() -> Rejected.notFound("node " + name)),
        check
            .flatMap(Check::status)
            .filter(_ -> checked.isPresent())
            .map(status -> causesFor(name, status)),
        health
            .observations()
            .inspection(call.cluster())
            .map(found ->
                found.certificates().stream().filter(item -> item.node().equals(name)).toList())
            .filter(items -> !items.isEmpty()),
        check.map(Check::at));
  }

  private static List<RootCause> causesFor(String node, StatusJson status) {
    Predicate<ProblemJson> isOwn = problem -> NodeRow.nodeOf(problem).equals(node);
    return RootCause.of(status.problems()).stream()
        .filter(cause -> cause.all().anyMatch(isOwn))
        .map(cause ->
            isOwn.test(cause.problem())
                ? cause
                : new RootCause(
                    cause.problem(), cause.consequences().stream().filter(isOwn).toList()))
        .toList();
  }

  private static Optional<NodeRow> find(List<NodeRow> rows, String name) {
    return rows.stream().filter(row -> row.name().equals(name)).findFirst();
  }

  private List<NodeRow> inClusterFile(Call call) {

    return workspaces.validate(workspaces.clusters().currentFiles(call.cluster())).spec().stream()
        .flatMap(spec -> spec.nodes().stream())
        .map(NodeRow::unchecked)
        .toList();
  }
}
