package dev.mainstay.server.autopilot;

import dev.mainstay.model.Failure;
import dev.mainstay.model.Problem;
import dev.mainstay.operations.autopilot.Autopilot;
import dev.mainstay.operations.autopilot.Inspection;
import dev.mainstay.operations.json.AutopilotJson;
import dev.mainstay.operations.json.ProblemJson;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.Owner;
import dev.mainstay.server.audit.AuditLog;
import dev.mainstay.server.clusters.Workspace;
import dev.mainstay.server.notifications.Event;
import dev.mainstay.server.runs.AutopilotRuns;
import dev.mainstay.server.runs.Run;
import dev.mainstay.server.runs.RunContext;
import dev.mainstay.server.runs.RunState;
import dev.mainstay.server.timeline.EventStore;
import dev.mainstay.server.timeline.TimelineEvent;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.KnownHosts;
import dev.mainstay.ssh.SshError;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Mutable: the rounds of autopilot for one cluster. It changes hosts only by queuing runs. */
final class Watcher {
  private static final Duration INTERVAL = Duration.ofSeconds(10);
  private static final Duration POLL = Duration.ofSeconds(1);

  private final RunContext context;
  private final AutopilotStore store;
  private final String name;
  private final String id;
  private final Autopilot autopilot;

  Watcher(RunContext context, AutopilotStore store, String name) {
    this.context = context;
    this.store = store;
    this.name = name;
    this.id = store.newWatcher(name);
    this.autopilot =
        new Autopilot(
            range -> store.allows(name, range),
            Optional.of("the server as " + Owner.thisProcess(context.workspaces().clock())));
  }

  /** Another instance takes the job over if this one loses the database for a while. */
  boolean isInCharge() {
    return !context.jobs().isClosing() && store.isWatcher(name, id);
  }

  /** Returns when it needs a new workspace or new connections. */
  void watch(long revision) throws InterruptedException {
    awaitRuns();
    try (Workspace workspace = context.workspaces().open(name, revision)) {
      try (Hosts hosts = connect(workspace.cluster())) {
        boolean isQuiet = true;
        while (isQuiet && isInCharge() && isCurrent(revision, workspace)) {
          isQuiet = round(revision, workspace, hosts);
          context.jobs().pause(INTERVAL);
        }
      } catch (Failure failure) {
        if (!(failure instanceof Failure.Locked)) {
          publish(
              workspace,
              new AutopilotReport(
                  AutopilotReport.UNKNOWN,
                  ProblemJson.of(List.of(failure.asProblem())),
                  List.of()));
        }
        context.jobs().pause(INTERVAL);
      }
    }
  }

  private static Hosts connect(ManagedCluster cluster) {
    return cluster.transport().apply(new KnownHosts(cluster.home().knownHosts()));
  }

  private boolean isCurrent(long revision, Workspace workspace) {
    return context.runs().next(name).isEmpty()
        && context.runs().clusters().get(name).revision() == revision
        && !workspace.hasOutdatedLogins();
  }

  /** Returns whether the connections can be used again. */
  private boolean round(long revision, Workspace workspace, Hosts hosts)
      throws InterruptedException {
    // Reading the cluster file again resolves the names of its nodes again.
    Inspection inspection = autopilot.inspect(workspace.cluster(), hosts);
    if (!isInCharge()) {
      return false;
    }
    workspace.saveLogbook();
    AutopilotRuns runs = new AutopilotRuns(context);
    List<Problem> alerts = new ArrayList<>(inspection.alerts());
    alerts.addAll(runs.updateFile(name, revision, inspection.missingFromFile()));
    publish(
        workspace,
        new AutopilotReport(
            inspection.state(),
            ProblemJson.of(alerts),
            AutopilotJson.of(inspection, List.of()).history()));
    Optional<Run> queued = inspection.task().flatMap(task -> runs.submit(name, revision, task));
    if (queued.isPresent()) {
      awaitRuns();
      Run run = context.runs().get(name, queued.get().number());
      if (run.state() == RunState.FAILED) {
        autopilot.refused(
            inspection.task().orElseThrow(),
            new Failure.Failed(
                WatchError.AUTOPILOT_RUN_FAILED,
                "run " + run.number() + " failed",
                "Open the run, and correct the cause. Autopilot tries again later."));
      }
    }
    return queued.isEmpty() && alerts.stream().noneMatch(alert -> alert.code() instanceof SshError);
  }

  private void awaitRuns() throws InterruptedException {
    while (isInCharge() && context.runs().next(name).isPresent()) {
      context.jobs().pause(POLL);
    }
  }

  /** Stores the report, and announces each alert that the stored one does not have. */
  private void publish(Workspace workspace, AutopilotReport found) {
    AutopilotReport before = store.report(name);
    AutopilotReport report = workspace.shown(found, AutopilotReport.class).following(before);
    if (report.equals(before) || !isInCharge()) {
      return;
    }
    for (ProblemJson alert : report.alertsNotIn(before)) {
      String what = (alert.where().isEmpty() ? "" : alert.where() + ": ") + alert.what();
      context.runs().audit().record(AuditLog.AUTOPILOT, "", name, "autopilot.alert", what);
      new EventStore(store.database())
          .add(
              name,
              TimelineEvent.of(
                  context.workspaces().clock().instant(),
                  TimelineEvent.Kind.AUTOPILOT,
                  "alert",
                  "Autopilot has an alert.",
                  what));
      context
          .notifier()
          .send(
              Event.AUTOPILOT,
              name,
              "Autopilot of cluster %s has an alert.\n%s\n%s".formatted(name, what, alert.advice()),
              "/clusters/" + name);
    }
    store.setReport(name, report);
  }
}
