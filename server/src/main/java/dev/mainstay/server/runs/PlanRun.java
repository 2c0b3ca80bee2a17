package dev.mainstay.server.runs;

import dev.mainstay.server.clusters.Workspace;
import dev.mainstay.server.notifications.Event;
import dev.mainstay.server.work.Job;
import dev.mainstay.server.work.Jobs;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Optional;

/** The worker of {@link Job#PLAN}. It changes neither the hosts nor the pinned host keys. */
public record PlanRun(RunContext context) implements Jobs.Worker {
  /** The prefix of the author of a scheduled run. An admin approved it by creating the schedule. */
  public static final String SCHEDULE = "schedule:";

  @Override
  public Optional<Instant> run(String id) throws InterruptedException {
    Optional<Run> found = runs().find(id).filter(run -> run.state() == RunState.PLANNING);
    if (found.isEmpty()) {
      return Optional.empty();
    }
    Run run = found.get();
    if (run.request().kind().isBackup()) {
      queue(run);
      return Optional.empty();
    }
    Optional<Run> ahead = runs().next(run.cluster());
    if (ahead.isPresent()) {
      // A plan that is made now would describe a cluster in the middle of a change.
      runs()
          .move(run, RunState.PLANNING, "Waiting for run " + ahead.get().number() + " to finish.");
      return Optional.of(context.clock().instant().plusSeconds(2));
    }
    runs().move(run, RunState.PLANNING, "");
    try (Workspace workspace = context.workspaces().open(run.cluster(), run.revision())) {
      plan(run, workspace);
    } catch (UncheckedIOException failure) {
      runs().move(run, RunState.PLAN_FAILED, context.internalError(run, failure));
    }
    return Optional.empty();
  }

  private void plan(Run run, Workspace workspace) throws InterruptedException {
    Recorder recorder = new Recorder(run, context.progress(), workspace::shown, context.clock());
    RunWork work = new RunWork(run, workspace, context, recorder);
    RunWork.Planned planned;
    try (Supervisor _ = new Supervisor(recorder::flush, () -> {})) {
      planned = work.plan();
    } catch (RuntimeException failure) {
      if (context.jobs().isClosing()) {
        throw failure;
      }
      fail(run, work, context.describe(run, workspace, failure));
      return;
    }
    if (!work.unknownHostKeys().isEmpty()) {
      fail(run, work, "");
      return;
    }
    runs().setReview(run, planned.review(), planned.steps());
    // New files and new host keys need an approval even if no host changes.
    boolean changesNothing =
        planned.nothingToDo().isPresent()
            && run.revision() == run.baseRevision()
            && run.request().trust().isEmpty();
    if (changesNothing) {
      runs()
          .move(
              run,
              planned.reachedAllHosts() ? RunState.SUCCEEDED : RunState.PLAN_FAILED,
              planned.nothingToDo().orElseThrow());
    } else if (run.requestedBy().startsWith(SCHEDULE)) {
      queue(run);
    } else if (runs().move(run, RunState.AWAITING_APPROVAL, planned.nothingToDo().orElse(""))) {
      context
          .notifier()
          .send(
              Event.APPROVAL_NEEDED,
              run.cluster(),
              run.label() + ", requested by " + run.requestedBy() + ", needs an approval.",
              run.path());
    }
  }

  private void fail(Run run, RunWork work, String why) {
    String message = why;
    if (!work.unknownHostKeys().isEmpty()) {
      runs().setReview(run, Review.ofUnknown(work.unknownHostKeys()), ReviewedSteps.NONE);
      message =
          "Some SSH host keys are not trusted yet. Compare their fingerprints, then plan again with"
              + " those keys.";
    }
    if (runs().move(run, RunState.PLAN_FAILED, message) && run.requestedBy().startsWith(SCHEDULE)) {
      context.reportFailure(run, message);
    }
  }

  private void queue(Run run) {
    if (runs().approve(run, run.requestedBy())) {
      context.jobs().submit(Job.EXECUTE, run.id());
    }
  }

  private Runs runs() {
    return context.runs();
  }
}
