package dev.mainstay.server.runs;

import dev.mainstay.model.Reportable;
import dev.mainstay.server.accounts.Accounts;
import dev.mainstay.server.clusters.Workspace;
import dev.mainstay.server.clusters.Workspaces;
import dev.mainstay.server.notifications.Event;
import dev.mainstay.server.notifications.Notifier;
import dev.mainstay.server.work.Jobs;
import dev.mainstay.server.work.Log;
import java.time.Clock;

/** What the classes of this package work with. */
public record RunContext(
    Runs runs,
    Progress progress,
    Workspaces workspaces,
    RunOperations operations,
    Backups backups,
    Retention retention,
    Accounts accounts,
    Jobs jobs,
    Notifier notifier,
    Log log) {
  Clock clock() {
    return workspaces.clock();
  }

  /** The text of a failure for the run's message. The details of a bug go only to the log. */
  String describe(Run run, Workspace workspace, RuntimeException failure) {
    return failure instanceof Reportable
        ? workspace.describe(failure)
        : internalError(run, failure);
  }

  String internalError(Run run, RuntimeException failure) {
    log.unexpected(run.label(), failure);
    return "The run failed because of an internal error. The log of the console has the details.";
  }

  void reportFailure(Run run, String message) {
    notifier.send(Event.RUN_FAILED, run.cluster(), run.label() + " failed: " + message, run.path());
  }
}
