package dev.mainstay.operations.autopilot;

import dev.mainstay.bundle.download.Network;
import dev.mainstay.cluster.logbook.Logbook;
import dev.mainstay.cluster.logbook.LogbookCache;
import dev.mainstay.cluster.status.ClusterStatus;
import dev.mainstay.cluster.status.ShowStatus;
import dev.mainstay.engine.Wait;
import dev.mainstay.features.autopilot.alerts.Findings;
import dev.mainstay.features.autopilot.alerts.MasterRoster;
import dev.mainstay.features.autopilot.alerts.Reporter;
import dev.mainstay.features.autopilot.replacement.AppliedSpec;
import dev.mainstay.features.autopilot.run.LocatedCluster;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.Problem;
import dev.mainstay.model.file.AutopilotKeys;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.webhooks.WebhookClient;
import dev.mainstay.ssh.Hosts;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Mutable: sends the alerts of a process that watches one cluster. It has its own thread and
 * connections, so that it also works during a repair.
 */
public final class AlertLoop {
  private static final Duration HOST_TIMEOUT = Duration.ofSeconds(15);

  private final Map<String, String> environment;
  private final Reporter reporter;

  private volatile ManagedCluster cluster;
  private volatile Findings.Obstacles obstacles = new Findings.Obstacles(List.of(), false);
  private Optional<WebhookClient> client = Optional.empty();
  private Optional<Hosts> hosts = Optional.empty();
  private Optional<FutureTask<Findings>> running = Optional.empty();

  public AlertLoop(ManagedCluster cluster, String instance, Map<String, String> environment) {
    this.cluster = cluster;
    this.environment = environment;
    this.reporter = new Reporter(cluster.spec().name().value(), instance, cluster.clock());
  }

  /** Uses a newer version of the cluster file from now on. */
  public void use(ManagedCluster current) {
    cluster = current;
  }

  /** Also reports what keeps autopilot from acting. The status itself has a pause and a halt. */
  public void inspected(Inspection inspection) {
    obstacles =
        inspection.state().equals(Inspection.WATCHING)
            ? new Findings.Obstacles(
                inspection.alerts(),
                Inspection.hasNoObstacle(inspection.alerts()) && inspection.task().isEmpty())
            : new Findings.Obstacles(List.of(), false);
  }

  /** Also reports a round of autopilot that has failed. */
  public void failed(Failure failure) {
    if (!(failure instanceof Failure.Locked)) {
      obstacles = new Findings.Obstacles(List.of(Autopilot.alert(failure)), false);
    }
  }

  /** Runs until the thread is interrupted. {@code log} gets each new problem of the delivery. */
  public void run(Consumer<Problem> log) throws InterruptedException {
    Set<Problem> logged = new HashSet<>();
    try {
      Wait.forever()
          .every(Reporter.ROUND)
          .until(() -> {
            List<Problem> problems = tryRound();
            logged.retainAll(problems);
            problems.stream().filter(logged::add).forEach(log);
            return Wait.pending("");
          });
    } finally {
      disconnect();
    }
  }

  private List<Problem> tryRound() throws InterruptedException {
    try {
      return round(cluster);
    } catch (RuntimeException fault) {
      return List.of(problem(fault));
    }
  }

  /** Even a bug must not end the alerts in silence. Its message might have a secret. */
  private static Problem problem(RuntimeException fault) {
    return fault instanceof Failure failure
        ? Autopilot.alert(failure)
        : Problem.warning(
            GeneralError.INTERNAL_ERROR,
            "autopilot.alerts",
            "a check has failed with %s in %s"
                .formatted(
                    fault.getClass().getName(), Stream.of(fault.getStackTrace()).limit(1).toList()),
            "Autopilot tries again. Report this as a bug.");
  }

  private List<Problem> round(ManagedCluster current) throws InterruptedException {
    if (current.spec().get(AutopilotKeys.AUTOPILOT).alerts().isOff()) {
      disconnect();
      return List.of();
    }
    client = client.or(() -> Optional.of(new WebhookClient(Network.of(environment))));
    // An instance without the URLs does not announce itself, so that another one reports.
    AlertChannel channel = new AlertChannel(current.spec(), environment, client.orElseThrow());
    hosts = hosts.or(() -> Optional.of(current.connect()));
    Logbook logbook = new LogbookCache(current.home()).read().logbook();
    MasterRoster roster =
        new MasterRoster(
            hosts.orElseThrow(), LocatedCluster.specOf(logbook, current.spec()).masters());
    return reporter.round(roster, () -> poll(current, logbook), channel);
  }

  private Optional<Findings> poll(ManagedCluster current, Logbook logbook)
      throws InterruptedException {
    FutureTask<Findings> check =
        running.orElseGet(() -> new FutureTask<>(() -> check(current, logbook)));
    if (running.isEmpty()) {
      Thread.startVirtualThread(check);
    }
    running = Optional.empty();
    try {
      return Optional.of(check.get(3, TimeUnit.SECONDS));
    } catch (TimeoutException _) {
      running = Optional.of(check);
      return Optional.empty();
    } catch (ExecutionException failed) {
      throw new IllegalStateException(failed.getCause());
    }
  }

  private Findings check(ManagedCluster current, Logbook logbook) throws InterruptedException {
    Instant start = current.clock().instant();
    Findings.Obstacles own = obstacles;
    try (Hosts fresh = current.connect()) {
      ClusterStatus status =
          new ShowStatus(fresh, current.clock(), current.servers().warnings())
              .show(applied(logbook, current.spec()), HOST_TIMEOUT);
      return Findings.of(start, status, own, logbook.entries());
    } catch (RuntimeException fault) {
      return Findings.failed(start, problem(fault));
    }
  }

  /** An edit that nobody has applied is no problem of the cluster. */
  private static ClusterSpec applied(Logbook logbook, ClusterSpec file) {
    try {
      return logbook.exists() ? new AppliedSpec(logbook, file).toPlan(logbook.pending()) : file;
    } catch (Failure.Refused _) {
      // Autopilot itself reports that the edit has made a local file unavailable.
      return file;
    }
  }

  private void disconnect() {
    hosts.ifPresent(Hosts::close);
    hosts = Optional.empty();
  }
}
