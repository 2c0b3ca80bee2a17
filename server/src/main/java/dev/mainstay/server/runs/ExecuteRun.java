package dev.mainstay.server.runs;

import dev.mainstay.engine.StopSignal;
import dev.mainstay.model.Failure;
import dev.mainstay.operations.run.RunError;
import dev.mainstay.server.clusters.Workspace;
import dev.mainstay.server.runs.RunWork.Outcome;
import dev.mainstay.server.work.Job;
import dev.mainstay.server.work.Jobs;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The worker of {@link Job#EXECUTE}.
 *
 * <pre>
 * 1. Wait until it is the run's turn in its cluster, then claim it as a new attempt.
 * 2. Perform it. The operation takes the cluster lock and runs only approved steps.
 * 3. If the lock is taken, return the run to the queue. Otherwise store how it ended.
 * </pre>
 *
 * <p>If an instance dies, the job runs again and finds the run still running. An instance that has
 * only lost the database stops its run when it notices, and holds the cluster lock until then. Two
 * instances therefore never change a cluster at the same time.
 */
public record ExecuteRun(RunContext context) implements Jobs.Worker {
  private static final Duration PAUSE = Duration.ofSeconds(2);
  private static final Duration ABANDONED_LOCK = Duration.ofSeconds(40);

  /** After a longer pause, the cluster may have been changed in other ways. */
  private static final Duration LATEST_RESUME = Duration.ofMinutes(30);

  private static final Outcome HANDED_OVER =
      new Outcome(RunState.QUEUED, "The console instance has stopped. The next one takes over.");

  @Override
  public Optional<Instant> run(String id) throws InterruptedException {
    Optional<Run> waiting =
        runs()
            .find(id)
            .filter(run -> run.state() == RunState.QUEUED || run.state() == RunState.RUNNING);
    if (waiting.isEmpty()) {
      return Optional.empty();
    }
    Optional<Instant> later = Optional.of(context.clock().instant().plus(PAUSE));
    Optional<Run> claimed = runs().claim(waiting.get());
    if (claimed.isEmpty()) {
      runs()
          .next(waiting.get().cluster())
          .ifPresent(ahead ->
              runs()
                  .move(
                      waiting.get(),
                      RunState.QUEUED,
                      "Waiting for run " + ahead.number() + " to finish."));
      return later;
    }
    Run run = claimed.get();
    Outcome outcome;
    try (Workspace workspace = context.workspaces().open(run.cluster(), run.revision())) {
      outcome = attempt(run, workspace);
    } catch (UncheckedIOException failure) {
      outcome = new Outcome(RunState.FAILED, context.internalError(run, failure));
    }
    finish(run, outcome);
    return outcome.state().isFinal()
        ? Optional.empty()
        : Optional.of(context.clock().instant().plus(PAUSE));
  }

  private Outcome attempt(Run run, Workspace workspace) throws InterruptedException {
    Recorder recorder = new Recorder(run, context.progress(), workspace::shown, context.clock());
    boolean isResumed = run.startedAt().isPresent();
    Optional<Outcome> refusal = refusal(run);
    if (refusal.isPresent()) {
      recorder.note(refusal.get().message());
      recorder.flush();
      return refusal.get();
    }
    StopSignal stop = new StopSignal();
    AtomicBoolean hasStarted = new AtomicBoolean();
    Runnable onStart =
        () -> {
          if (!hasStarted.getAndSet(true)) {
            runs().start(run);
            recorder.note(
                isResumed
                    ? "Resuming the run after its server instance stopped."
                    : "Starting the run.");
          }
        };
    Runnable supervise =
        () -> {
          boolean mustFinish = hasStarted.get() && run.request().delaysShutdown();
          if ((context.jobs().isClosing() && !mustFinish)
              || runs()
                  .find(run.id())
                  .filter(now -> now.attempt() == run.attempt() && !now.isStopping())
                  .isEmpty()) {
            stop.request();
          }
          recorder.flush();
          if (hasStarted.get()) {
            workspace.saveState();
          }
        };
    RunWork work = new RunWork(run, workspace, context, recorder);
    try (Supervisor supervisor = new Supervisor(supervise, stop::request)) {
      Outcome outcome = isResumed ? resume(work, stop, onStart) : work.perform(stop, onStart);
      return outcome.state() == RunState.STOPPED && supervisor.hasGivenUp() ? HANDED_OVER : outcome;
    } catch (RuntimeException failure) {
      if (failure instanceof Failure.Locked && !isResumed && !hasStarted.get()) {
        return new Outcome(
            RunState.QUEUED, "Waiting for the cluster lock: " + failure.getMessage());
      }
      if (failure instanceof Failure known && known.code() == RunError.PLAN_CHANGED) {
        return RunWork.PLAN_CHANGED;
      }
      if (context.jobs().isClosing()) {
        throw failure;
      }
      return new Outcome(RunState.FAILED, context.describe(run, workspace, failure));
    }
  }

  /**
   * Waits only as long as a dead instance can hold the cluster lock. Anyone who holds it longer is
   * changing the cluster, and an unreviewed plan could revert that work.
   */
  private Outcome resume(RunWork work, StopSignal stop, Runnable onStart)
      throws InterruptedException {
    Instant deadline = context.clock().instant().plus(ABANDONED_LOCK);
    while (true) {
      try {
        return work.perform(stop, onStart);
      } catch (Failure.Locked locked) {
        if (context.clock().instant().isAfter(deadline)) {
          throw locked;
        }
        Thread.sleep(PAUSE);
      }
    }
  }

  private boolean isStale(Run run) {
    List<Progress.LogLine> log = context.progress().log(run);
    Instant last = log.isEmpty() ? run.startedAt().orElseThrow() : log.getLast().at();
    return last.plus(LATEST_RESUME).isBefore(context.clock().instant());
  }

  private Optional<Outcome> refusal(Run run) {
    if (run.isStopping()) {
      return Optional.of(
          new Outcome(RunState.STOPPED, "The run was stopped. The completed steps are kept."));
    }
    if (run.request().kind() == RunKind.AUTOPILOT && run.startedAt().isPresent()) {
      return Optional.of(RunWork.AUTOPILOT_INTERRUPTED);
    }
    Optional<String> invalid = context.retention().expiry(run).or(() -> lostRole(run));
    if (invalid.isPresent()) {
      return Optional.of(new Outcome(RunState.LAPSED, invalid.get()));
    }
    if (run.startedAt().isPresent()) {
      return Optional.of(
              new Outcome(
                  RunState.FAILED,
                  "The console instance stopped during this run. Check the cluster, then resume the"
                      + " run."))
          .filter(_ -> !run.request().resumesAutomatically() || isStale(run));
    }
    return Optional.of(
            new Outcome(
                RunState.LAPSED, "The cluster file has changed since this run was requested."))
        .filter(_ ->
            !run.request().kind().isBackup()
                && context.workspaces().clusters().get(run.cluster()).revision()
                    != run.baseRevision());
  }

  private Optional<String> lostRole(Run run) {
    return run.reviewer()
        .map(name -> name.replaceFirst("^" + PlanRun.SCHEDULE, ""))
        .filter(user -> !context.accounts().has(user, run.request().kind().role(), run.cluster()))
        .map(user -> user + " approved this run, but no longer has the role to do so.");
  }

  private void finish(Run run, Outcome outcome) {
    boolean isHandedOver =
        outcome.state() == RunState.STOPPED
            && context.jobs().isClosing()
            && !runs().get(run.cluster(), run.number()).isStopping();
    if (isHandedOver) {
      runs().move(run, HANDED_OVER.state(), HANDED_OVER.message());
      return;
    }
    outcome.drill().ifPresent(result -> runs().setDrillResult(run, result));
    if (runs().end(run, outcome.state(), outcome.message(), outcome.rest())
        && outcome.state().isFinal()) {
      if (outcome.state() == RunState.FAILED
          || (outcome.state() == RunState.LAPSED && run.startedAt().isPresent())) {
        context.reportFailure(run, outcome.message());
      }
      context.jobs().recheck(run.cluster());
    }
  }

  private Runs runs() {
    return context.runs();
  }
}
