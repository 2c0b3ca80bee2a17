package dev.mainstay.server.runs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.bundle.download.Network;
import dev.mainstay.server.Engine;
import dev.mainstay.server.MovableClock;
import dev.mainstay.server.RunningServer;
import dev.mainstay.server.accounts.Accounts;
import dev.mainstay.server.audit.AuditLog;
import dev.mainstay.server.clusters.Allowances;
import dev.mainstay.server.clusters.Authors;
import dev.mainstay.server.clusters.Clusters;
import dev.mainstay.server.clusters.ClustersApi;
import dev.mainstay.server.clusters.Revisions;
import dev.mainstay.server.clusters.Revocations;
import dev.mainstay.server.clusters.Secrets;
import dev.mainstay.server.clusters.StateFiles;
import dev.mainstay.server.clusters.Workspaces;
import dev.mainstay.server.http.Calls;
import dev.mainstay.server.http.Reply;
import dev.mainstay.server.http.Role;
import dev.mainstay.server.http.Routes;
import dev.mainstay.server.notifications.Notifier;
import dev.mainstay.server.notifications.Webhooks;
import dev.mainstay.server.schedules.Schedules;
import dev.mainstay.server.storage.DataDirectory;
import dev.mainstay.server.storage.Database;
import dev.mainstay.server.storage.Documents;
import dev.mainstay.server.storage.Vault;
import dev.mainstay.server.work.Jobs;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Mutable: the server's handlers and workers on a real database, with a {@link SimulatedCluster}
 * that requires a second person. The test decides when each job runs.
 */
final class SteppedServer implements AutoCloseable {
  static final String CLUSTER = "/clusters/{cluster}";
  static final String RUN = CLUSTER + "/runs/{number}";
  static final List<String> USERS = List.of("ann", "bob", "cy");

  final MovableClock clock = new MovableClock();
  final SimulatedCluster cluster = new SimulatedCluster();
  final List<String> log = new CopyOnWriteArrayList<>();
  final Database database;
  final Runs runs;
  final RunContext context;
  final RunsApi api;
  final Schedules schedules;
  private final Routes routes = new Routes();

  SteppedServer(Engine engine, Path directory) throws InterruptedException {
    database = engine.open(directory);
    Vault vault = Vault.open(directory.resolve("key"), database);
    AuditLog audit = new AuditLog(database, clock);
    Accounts accounts = Accounts.in(database, clock);
    Clusters clusters = new Clusters(database, vault, clock);
    Workspaces workspaces =
        new Workspaces(
            clusters,
            new Secrets(database, vault, clock),
            new StateFiles(database, clusters),
            DataDirectory.create(directory),
            new Allowances(List.of(), Optional.empty()),
            Map.of("HOME", directory.toString()),
            clock);
    Jobs jobs = new Jobs(database, clock, log::add);
    runs = new Runs(database, clusters, audit, clock);
    context =
        new RunContext(
            runs,
            new Progress(database),
            workspaces,
            cluster,
            new Backups(directory),
            new Retention(database, clusters, runs, audit, clock),
            accounts,
            jobs,
            new Notifier(
                database,
                new Webhooks(database, vault, audit),
                jobs,
                () -> Network.of(Map.of()),
                () -> "",
                clock),
            log::add);
    Authors authors = new Authors(accounts.users(), clusters);
    api = new RunsApi(context, new Revisions(workspaces, authors, audit), authors, audit);
    schedules = new Schedules(database, api, accounts, jobs, audit, clock);
    api.addTo(routes);
    schedules.addTo(routes);
    context.retention().addTo(routes);
    new ClustersApi(workspaces, new Revocations(database), jobs, audit, _ -> {}).addTo(routes);
    for (String user : USERS) {
      database.update("INSERT INTO users VALUES (?, '', '', '[]', 0, 1)", user);
      database.update("INSERT INTO grants VALUES (?, '*', 'admin')", user);
    }
    send("ann", "/clusters", 0, "files.cluster.yaml", RunningServer.unreachableCluster("demo"));
    send("ann", CLUSTER, 0, "needsSecondPerson", "true");
  }

  /** Sends the POST or PUT request of {@code path}, and returns the body of the response. */
  String send(String user, String path, long number, String... fields) throws InterruptedException {
    Reply.Body body =
        routes.all().stream()
            .filter(
                route -> route.method().startsWith("P") && route.path().equals("/api/v1" + path))
            .findFirst()
            .orElseThrow()
            .handler()
            .handle(Calls.of(user, Role.ADMIN, number, fields))
            .body();
    return ((Reply.Text) body).text();
  }

  Run request(String user, String path, long number, String... fields) throws InterruptedException {
    return Documents.read(send(user, path, number, fields), Run.class);
  }

  /** Requests a change of the kubelet settings, as a CI job does for {@code author}. */
  Run edit(String author, Map<String, Integer> settings) throws InterruptedException {
    return request(
        "ci",
        CLUSTER + "/changes",
        0,
        "authors",
        author,
        "message",
        "More pods",
        "files.cluster.yaml",
        RunningServer.unreachableCluster("demo")
            + "kubelet: "
            + Documents.write(new TreeMap<>(settings)));
  }

  void setSecret(String value) throws InterruptedException {
    send("cy", CLUSTER + "/secrets", 0, "name", "env:PASSWORD", "value", value);
    cluster.secret = value;
  }

  Run plan(Run run) throws InterruptedException {
    new PlanRun(context).run(run.id());
    return reload(run);
  }

  Run approve(String user, Run run) throws InterruptedException {
    return approve(user, run, "");
  }

  Run approve(String user, Run run, String onBehalfOf) throws InterruptedException {
    return request(
        user,
        RUN + "/approve",
        run.number(),
        "digest",
        runs.review(run).orElseThrow().digest(),
        "onBehalfOf",
        onBehalfOf);
  }

  Run execute(Run run) throws InterruptedException {
    return execute(run, Integer.MAX_VALUE);
  }

  Run execute(Run run, int stepsUntilCrash) throws InterruptedException {
    cluster.stepsUntilCrash = stepsUntilCrash;
    try {
      new ExecuteRun(context).run(run.id());
    } catch (SimulatedCluster.Crash expected) {
      assertThat(reload(run).state()).isEqualTo(RunState.RUNNING);
    }
    return reload(run);
  }

  Run reload(Run run) {
    return runs.get("demo", run.number());
  }

  Run newest() {
    return runs.list("demo", Optional.empty(), Long.MAX_VALUE).getFirst();
  }

  @Override
  public void close() {
    database.close();
    assertThat(log).isEmpty();
  }
}
