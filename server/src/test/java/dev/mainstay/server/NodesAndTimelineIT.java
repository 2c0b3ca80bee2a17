package dev.mainstay.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.etcd.BackupRecord;
import dev.mainstay.cluster.history.Failover;
import dev.mainstay.cluster.history.ReadHistory;
import dev.mainstay.cluster.history.RunRecord;
import dev.mainstay.operations.json.ProblemJson;
import dev.mainstay.server.clusters.Allowances;
import dev.mainstay.server.health.Checks;
import dev.mainstay.server.http.Call;
import dev.mainstay.server.http.Calls;
import dev.mainstay.server.http.Reply;
import dev.mainstay.server.http.Role;
import dev.mainstay.server.http.Route;
import dev.mainstay.server.storage.Database;
import dev.mainstay.server.timeline.EventStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.json.JsonMapper;

/**
 * Calls the handlers of a server that is not started, so no job replaces what the test has stored.
 */
@Tag("postgres")
final class NodesAndTimelineIT {
  private static final String CLUSTER = "/clusters/{cluster}";
  private static final String API = "/api/v1" + CLUSTER;
  private static final String LINE = "unknown flag: --wrong";
  private static final ProblemJson SYMPTOM =
      new ProblemJson(
          "error",
          "n4999.demo.internal",
          "is not Ready",
          "Fence it.",
          "node-declared-dead",
          1,
          null);
  private static final ProblemJson CAUSE =
      new ProblemJson(
          "error",
          "n2",
          "kube-apiserver is down",
          "Run `mainstay apply`.",
          "component-down",
          null,
          new ProblemJson.OutageJson(
              "kube-apiserver", "2026-12-31T03:00:00Z", "exited with code 1", LINE, "kubelet"));

  private final MovableClock clock = new MovableClock();
  private final Instant start = clock.instant();
  private List<Route> routes = List.of();
  private String node = "m1";

  private String send(Role role, String method, String path, String... fields)
      throws InterruptedException {
    Call call = Calls.of("ann", role, 0, fields);
    Reply.Body body =
        routes.stream()
            .filter(route -> route.method().equals(method) && route.path().equals(path))
            .findFirst()
            .orElseThrow()
            .handler()
            .handle(
                new Call(
                    call.user(),
                    call.token(),
                    "",
                    path,
                    path.contains(CLUSTER) ? Map.of("cluster", "demo", "node", node) : Map.of(),
                    call.input(),
                    Map.of()))
            .body();
    return ((Reply.Text) body).text();
  }

  private String get(String path, String... fields) throws InterruptedException {
    return send(Role.OPERATOR, "GET", path, fields);
  }

  private List<String> values(String key, String path, String... fields)
      throws InterruptedException {
    return JsonMapper.shared()
        .readTree(get(API + path, fields))
        .iterator()
        .next()
        .valueStream()
        .map(item -> item.path(key).asString())
        .toList();
  }

  @ParameterizedTest
  @EnumSource(Engine.class)
  void showsNodesCausesAndHistory(Engine engine, @TempDir Path directory) throws Exception {
    ServerStorage storage = RunningServer.storage(directory, engine.newUrl());
    try (Server server =
            new Server(
                new ServerSettings(
                    storage,
                    RunningServer.LOOPBACK,
                    Optional.empty(),
                    Optional.empty(),
                    new Allowances(List.of(), Optional.empty()),
                    clock,
                    _ -> {}));
        Database database = storage.openDatabase()) {
      routes = server.routes();
      send(
          Role.ADMIN,
          "POST",
          "/api/v1/clusters",
          "files.cluster.yaml",
          RunningServer.unreachableCluster("demo"));
      if (engine == Engine.SQLITE) {
        aNodeThatCannotBeReadIsUnknown();
      }
      Checks.store(database, start, 3);
      Checks.store(database, start.plusSeconds(1), 3, SYMPTOM, CAUSE);
      onlyOperatorsSeeTheLogLineOfTheCause();
      if (engine == Engine.SQLITE) {
        Checks.store(database, start.plusSeconds(2), 5000, SYMPTOM, CAUSE);
        theTableIsPagedAndFiltered();
      }
      aBackupIsKnownBeforeTheNextInspection(database, storage.directory().backups());
      theTimelineListsEachEventOnce(new EventStore(database));
      noPageSplitsAnIncident(new EventStore(database));

      clock.advance(Duration.ofDays(3));
      send(Role.ADMIN, "PUT", "/api/v1/retention", "historyDays", "2");
      assertThat(database.number("SELECT COUNT(*) AS n FROM events")).isZero();
      Checks.store(database, clock.instant(), 3);
      send(Role.ADMIN, "DELETE", API, "confirm", "demo");
      assertThat(database.number("SELECT COUNT(*) AS n FROM events")).isZero();
    }
  }

  private void aNodeThatCannotBeReadIsUnknown() throws InterruptedException {
    assertThat(values("state", "/nodes")).containsExactly("unknown");
    assertThat(get(CLUSTER + "/nodes/{node}"))
        .contains("The problems are unknown", "Plan a reboot");
    assertThat(get(CLUSTER + "/nodes/{node}/details"))
        .contains("The pods are unknown", "The conditions are unknown");
    assertThat(get(CLUSTER + "/nodes/{node}/logs", "component", "etcd"))
        .contains("ssh-key")
        .doesNotContain("no lines");
    assertThat(get(API + "/audit")).contains("logs.read", "m1: etcd");
    assertThatThrownBy(() -> get(API + "/nodes/{node}/logs", "minutes", "0"))
        .hasMessageContaining("from 1 to");
    assertThatThrownBy(() -> get(CLUSTER + "/nodes/{node}", "component", "etdc"))
        .hasMessageContaining("no component named etdc");
    node = "etcd";
    assertThatThrownBy(() -> get(API + "/nodes/{node}/logs"))
        .hasMessageContaining("node etcd does not exist");
  }

  private void onlyOperatorsSeeTheLogLineOfTheCause() throws InterruptedException {
    node = "n2";
    for (String path :
        List.of(CLUSTER, CLUSTER + "/nodes/{node}", API + "/status", API + "/nodes/{node}")) {
      assertThat(get(path)).contains(LINE);
      assertThat(send(Role.PLANNER, "GET", path))
          .contains("exited with code 1")
          .doesNotContain(LINE, "View logs");
    }
    for (String path : List.of("/", "/api/v1/clusters", CLUSTER + "/timeline", API + "/timeline")) {
      assertThat(get(path))
          .contains("n2: kube-apiserver exited with code 1")
          .doesNotContain(LINE, "not Ready");
    }
    assertThat(get(CLUSTER))
        .containsOnlyOnce("data-where")
        .containsSubsequence(
            "/nodes/n2?component=kubelet#logs",
            "“Plan an apply”</a>",
            "As a result",
            "is not Ready",
            "Fence it.");
    assertThat(get(API + "/status")).contains("Run `mainstay apply`.");
  }

  private void theTableIsPagedAndFiltered() throws InterruptedException {
    assertThat(values("name", "/nodes")).hasSize(100).startsWith("n2", "n4999", "n7", "n0");
    assertThat(values("name", "/nodes", "filter", "Degraded worker")).containsExactly("n7");
    node = "n7";
    assertThat(get(CLUSTER + "/nodes/{node}")).contains("its proxy cannot reach all API servers");
    assertThat(get(CLUSTER + "/nodes", "skip", "4900"))
        .contains("4901 to 5000 of 5000 nodes", "n4998")
        .doesNotContain("Next page")
        .hasSizeLessThan(100_000);
  }

  private void aBackupIsKnownBeforeTheNextInspection(Database database, Path backups)
      throws Exception {
    assertThat(get(CLUSTER + "/backups")).contains("No backups are known");
    send(Role.OPERATOR, "POST", API + "/runs", "kind", "backup");
    database.update(
        "UPDATE runs SET state = 'succeeded', started_at = ?, finished_at = ?",
        start.plusSeconds(3),
        start.plusSeconds(4));
    Path file =
        Files.createFile(Files.createDirectories(backups.resolve("demo")).resolve("new.db"));
    Files.writeString(
        file.resolveSibling("new.db.json"),
        new BackupRecord(
                "demo",
                "",
                "",
                "m1",
                "",
                start,
                "",
                1,
                1,
                1,
                1,
                1,
                1,
                "digest",
                Optional.empty(),
                Optional.empty())
            .text());
    assertThat(get(CLUSTER + "/backups")).contains("new.db");
    assertThat(get(CLUSTER)).doesNotContain("No backups are known", "none found");
  }

  private void theTimelineListsEachEventOnce(EventStore events) throws InterruptedException {
    RunRecord run =
        new RunRecord(
            "a", start.plusSeconds(5).toEpochMilli(), "bob@desk", "autopilot", "reboot n2", "");
    List<Failover> failovers =
        List.of(
            new Failover(start.plusSeconds(6), "n2", "Down.", false),
            new Failover(start.plusSeconds(7), "n2", "Up.", true),
            new Failover(start.plusSeconds(8), "n2", "Down.", false));
    events.merge(
        "demo",
        new ReadHistory.NodeHistory("n0", List.of(run, run.ended("failed")), failovers, start));
    events.merge("demo", new ReadHistory.NodeHistory("n1", List.of(run), failovers, start));
    events.merge("demo", new ReadHistory.NodeHistory("n1", List.of(run), failovers, start));
    assertThat(events.cursors("demo")).containsOnlyKeys("n0", "n1");
    assertThat(values("state", "/timeline"))
        .containsExactly(
            "fault", "recovery", "fault", "failed", "succeeded", "degraded", "healthy");
    assertThat(values("detail", "/timeline", "kind", "autopilot")).containsExactly("reboot n2");
    assertThat(get(CLUSTER + "/timeline")).contains("Seen by n0, n1", "by bob@desk", "/runs/1");
  }

  private void noPageSplitsAnIncident(EventStore events) throws InterruptedException {
    assertThat(get(CLUSTER + "/timeline"))
        .containsOnlyOnce("Ongoing")
        .containsSubsequence("exited with code 1", "What Mainstay did", "reboot n2", "<details");
    List<Failover> failovers = new ArrayList<>();
    for (int hour = 1; hour <= 30; hour++) {
      Instant at = start.minus(Duration.ofHours(hour));
      failovers.add(new Failover(at, "n1", "<b>Down.", false));
      failovers.add(new Failover(at.plusSeconds(42), "n1", "Up.", true));
    }
    events.merge("demo", new ReadHistory.NodeHistory("n0", List.of(), failovers, start));
    assertThat(values("at", "/timeline/entries")).hasSize(25);
    assertThat(values("at", "/timeline/entries", "skip", "25")).hasSize(8);
    assertThat(get(CLUSTER + "/timeline", "kind", "")).contains("skip=25");
    assertThat(get(CLUSTER + "/timeline", "skip", "25"))
        .contains("Lasted 42 s", "&lt;b&gt;Down.")
        .doesNotContain("<b>", "duration is unknown", "Older events");
  }
}
