package dev.mainstay.server;

import dev.mainstay.bundle.download.Network;
import dev.mainstay.model.Failure;
import dev.mainstay.server.access.KubeconfigApi;
import dev.mainstay.server.access.KubernetesRolesApi;
import dev.mainstay.server.accounts.Accounts;
import dev.mainstay.server.accounts.AccountsApi;
import dev.mainstay.server.accounts.Oidc;
import dev.mainstay.server.accounts.SignIn;
import dev.mainstay.server.audit.AuditLog;
import dev.mainstay.server.clusters.Authors;
import dev.mainstay.server.clusters.Clusters;
import dev.mainstay.server.clusters.ClustersApi;
import dev.mainstay.server.clusters.ImportCluster;
import dev.mainstay.server.clusters.Revisions;
import dev.mainstay.server.clusters.Revocations;
import dev.mainstay.server.clusters.Secrets;
import dev.mainstay.server.clusters.StateFiles;
import dev.mainstay.server.clusters.Workspaces;
import dev.mainstay.server.health.Observations;
import dev.mainstay.server.http.Gate;
import dev.mainstay.server.http.Listener;
import dev.mainstay.server.http.Route;
import dev.mainstay.server.http.Routes;
import dev.mainstay.server.notifications.Notifier;
import dev.mainstay.server.notifications.Webhooks;
import dev.mainstay.server.pages.ChangePages;
import dev.mainstay.server.pages.RunPages;
import dev.mainstay.server.pages.SettingsPages;
import dev.mainstay.server.pages.SetupPages;
import dev.mainstay.server.pages.StaticFiles;
import dev.mainstay.server.pages.Templates;
import dev.mainstay.server.runs.Backups;
import dev.mainstay.server.runs.BackupsApi;
import dev.mainstay.server.runs.ClusterOperations;
import dev.mainstay.server.runs.ExecuteRun;
import dev.mainstay.server.runs.PlanRun;
import dev.mainstay.server.runs.Progress;
import dev.mainstay.server.runs.Retention;
import dev.mainstay.server.runs.Run;
import dev.mainstay.server.runs.RunContext;
import dev.mainstay.server.runs.RunState;
import dev.mainstay.server.runs.Runs;
import dev.mainstay.server.runs.RunsApi;
import dev.mainstay.server.schedules.Schedules;
import dev.mainstay.server.setup.FirstRuns;
import dev.mainstay.server.setup.SetupForms;
import dev.mainstay.server.setup.Setups;
import dev.mainstay.server.storage.DataDirectory;
import dev.mainstay.server.storage.Database;
import dev.mainstay.server.storage.Vault;
import dev.mainstay.server.work.Job;
import dev.mainstay.server.work.Jobs;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/** Mutable: one instance of the server. It creates and connects all features by hand. */
public final class Server implements AutoCloseable {
  private static final Duration SWEEP = Duration.ofSeconds(3);
  private static final Duration RETENTION_SWEEP = Duration.ofMinutes(10);

  private final ServerSettings settings;
  private final Deque<AutoCloseable> resources = new ArrayDeque<>();
  private final AtomicReference<String> url = new AtomicReference<>("");
  private final Routes routes = new Routes();
  private final Database database;
  private final Vault vault;
  private final Accounts accounts;
  private final Workspaces workspaces;
  private final AuditLog audit;
  private final Jobs jobs;
  private final Revocations revocations;
  private final Retention retention;
  private final Map<Job, Jobs.Worker> workers;
  private final List<Runnable> sweeps;
  private final Templates templates;

  /**
   * Opens the data, but neither listens nor runs jobs before {@link #start}.
   *
   * @throws Failure if the data directory, the database or the key cannot be used
   */
  public Server(ServerSettings settings) {
    this.settings = settings;
    Clock clock = settings.clock();
    DataDirectory directory = settings.storage().directory();
    try {
      resources.push(directory.lock());
      database = settings.storage().openDatabase();
      resources.push(database);
      vault = Vault.open(settings.storage().key(), database);
    } catch (RuntimeException failed) {
      close();
      throw failed;
    }
    Map<String, String> environment = settings.storage().environment();

    accounts = Accounts.in(database, clock);
    audit = new AuditLog(database, clock);
    jobs = new Jobs(database, clock, settings.log());

    Clusters clusters = new Clusters(database, vault, clock);
    workspaces =
        new Workspaces(
            clusters,
            new Secrets(database, vault, clock),
            new StateFiles(database, clusters),
            directory,
            settings.allowances(),
            environment,
            clock);
    Webhooks webhooks = new Webhooks(database, vault, audit);
    Notifier notifier = new Notifier(database, webhooks, jobs, this::network, this::url, clock);
    Runs runs = new Runs(database, clusters, audit, clock);
    retention = new Retention(database, clusters, runs, audit, clock);
    revocations = new Revocations(database);
    Backups backups =
        new Backups(settings.backups().map(Path::toAbsolutePath).orElse(directory.backups()));
    RunContext context =
        new RunContext(
            runs,
            new Progress(database),
            workspaces,
            new ClusterOperations(backups),
            backups,
            retention,
            accounts,
            jobs,
            notifier,
            settings.log());
    Monitoring monitoring = new Monitoring(database, context, audit);
    resources.push(monitoring);
    resources.push(jobs);
    templates = new Templates(monitoring.observations()::hasVolumes);

    Schedules schedules = addRoutes(context, monitoring, webhooks);
    workers = new EnumMap<>(monitoring.workers());
    FirstRuns firstRuns = new FirstRuns(database, clock);
    workers.computeIfPresent(Job.CHECK, (_, check) -> firstRuns.postponing(check));
    workers.computeIfPresent(Job.INSPECT, (_, check) -> firstRuns.postponing(check));
    workers.put(Job.PLAN, new PlanRun(context));
    workers.put(Job.EXECUTE, new ExecuteRun(context));
    workers.put(Job.DELIVER, notifier::deliver);
    sweeps =
        List.of(
            () -> createMissingJobs(runs, notifier),
            schedules::fireDue,
            monitoring::sweepMaps,
            monitoring::sweepWatchers);
  }

  /**
   * Creates the REST API and the pages. Returns the schedules, which start runs through that API.
   */
  private Schedules addRoutes(RunContext context, Monitoring monitoring, Webhooks webhooks) {
    Observations observations = monitoring.observations();
    Clock clock = settings.clock();
    Clusters clusters = workspaces.clusters();
    ClustersApi clustersApi =
        new ClustersApi(
            workspaces,
            revocations,
            jobs,
            audit,
            name -> context.backups().retire(name, clock.instant()));
    Authors authors = new Authors(accounts.users(), clusters);
    Revisions revisions = new Revisions(workspaces, authors, audit);
    RunsApi runsApi = new RunsApi(context, revisions, authors, audit);

    Schedules schedules = new Schedules(database, runsApi, accounts, jobs, audit, clock);
    SignIn signIn = new SignIn(accounts, database, audit, clock);
    signIn.addTo(routes);
    settings
        .oidc()
        .ifPresent(oidc -> signIn.addTo(routes, new Oidc(oidc, this::network), vault, this::url));
    new AccountsApi(
            accounts,
            audit,
            this::hasCluster,
            user -> {
              schedules.deleteDrillsOf(user);
              runsApi.cancelRunsOf(user);
            })
        .addTo(routes, token -> templates.part("parts/token", token));
    revisions.addTo(routes, validation -> templates.part("parts/validation", validation));
    webhooks.addTo(routes, context.notifier(), this::hasCluster);
    clustersApi.addTo(routes);
    runsApi.addTo(routes);
    monitoring.addTo(routes, templates);
    schedules.addTo(routes);
    audit.addTo(routes);
    retention.addTo(routes);
    new KubeconfigApi(workspaces, audit).addTo(routes);
    new KubernetesRolesApi(clusters, revisions, runsApi).addTo(routes);

    new BackupsApi(context.backups(), audit).addTo(routes);
    Setups setups = new Setups(database, vault);
    new SetupForms(setups, workspaces, clustersApi, runsApi, audit).addTo(routes);
    new SetupPages(templates, setups).addTo(routes);

    new ChangePages(templates, clusters, revisions, observations).addTo(routes);
    new RunPages(templates, runsApi, clusters, observations, clock).addTo(routes);
    new SettingsPages(
            templates,
            accounts,
            clustersApi,
            workspaces,
            schedules,
            webhooks,
            audit,
            observations,
            retention)
        .addTo(routes, settings.oidc().isPresent());
    StaticFiles.addTo(routes);

    return schedules;
  }

  private Network network() {
    return Network.of(settings.storage().environment());
  }

  private boolean hasCluster(String name) {
    return workspaces.clusters().find(name).isPresent();
  }

  /** A job is created after the row that needs it, so a crash in between can lose one. */
  private void createMissingJobs(Runs runs, Notifier notifier) {
    List<Run> unfinished = runs.unfinished();
    jobs.ensure(
        Job.PLAN,
        unfinished.stream().filter(run -> run.state() == RunState.PLANNING).map(Run::id).toList());
    jobs.ensure(
        Job.EXECUTE,
        unfinished.stream()
            .filter(run -> run.state().compareTo(RunState.QUEUED) >= 0)
            .map(Run::id)
            .toList());
    jobs.ensure(Job.DELIVER, notifier.pending());
    List<String> clusters = workspaces.clusters().names();
    jobs.ensure(Job.CHECK, clusters);
    jobs.ensure(Job.INSPECT, clusters);
  }

  /** Imports a cluster file of this machine. See {@link ImportCluster}. */
  public ImportCluster.Result importCluster(Path file, Path home) {
    return importCluster(file, home, false);
  }

  /** With {@code includesDeleted}, it also imports what an admin has deleted from the server. */
  public ImportCluster.Result importCluster(Path file, Path home, boolean includesDeleted) {
    return new ImportCluster(
            workspaces, Optional.of(revocations).filter(_ -> !includesDeleted), audit, file, home)
        .run();
  }

  /** Starts to listen and to run jobs. Throws {@link Failure} if the address cannot be used. */
  public void start() {
    Gate gate = new Gate(settings.exposure(), accounts.credentials(), this::hasCluster, audit);
    Listener listener =
        new Listener(settings.exposure(), routes.all(), gate, templates, settings.log());
    resources.push(listener);
    url.set(settings.exposure().url(listener.port()));
    database.setSetting("url", url());
    jobs.start(workers);
    ScheduledExecutorService sweeper =
        Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("sweep").factory());
    resources.push(sweeper);
    resources.push(sweeper::shutdownNow);
    sweeps.forEach(sweep -> {
      var _ =
          sweeper.scheduleWithFixedDelay(
              () -> sweep(sweep), 0, SWEEP.toMillis(), TimeUnit.MILLISECONDS);
    });
    // The first delay lets an admin extend the periods after an upgrade or a restore.
    var _ =
        sweeper.scheduleWithFixedDelay(
            () -> sweep(retention::sweep),
            RETENTION_SWEEP.toMinutes(),
            RETENTION_SWEEP.toMinutes(),
            TimeUnit.MINUTES);
  }

  private void sweep(Runnable sweep) {
    try {
      sweep.run();
    } catch (RuntimeException failed) {
      if (!Thread.currentThread().isInterrupted()) {
        settings.log().line("Background work failed and will be retried: " + failed);
      }
    }
  }

  /** The URL that users open; empty before {@link #start}. */
  public String url() {
    return Objects.requireNonNull(url.get());
  }

  /** A one-time link for the first admin. It is empty if an admin has another way to sign in. */
  public Optional<String> firstSignInLink() {
    return accounts.canAdminSignIn()
        ? Optional.empty()
        : Optional.of(url() + accounts.signInPath(Accounts.FIRST_ADMIN));
  }

  List<Route> routes() {
    return routes.all();
  }

  /**
   * Stops listening, and waits until each run has finished or can be handed over to the next
   * instance.
   */
  @Override
  public void close() {
    while (!resources.isEmpty()) {
      try {
        resources.pop().close();
      } catch (Exception failed) {
        settings.log().unexpected("Stopping the console", failed);
      }
    }
  }
}
