package dev.mainstay.operations.autopilot;

import dev.mainstay.cluster.changes.Changes;
import dev.mainstay.cluster.gate.Consent;
import dev.mainstay.cluster.lock.ClusterLock;
import dev.mainstay.cluster.logbook.Logbook;
import dev.mainstay.controller.report.Work;
import dev.mainstay.engine.StepResult;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.engine.Wait;
import dev.mainstay.features.autopilot.run.MaintenanceGates;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Problem;
import dev.mainstay.model.autopilot.Change;
import dev.mainstay.model.autopilot.Change.Kind;
import dev.mainstay.operations.run.ApplyLoop;
import dev.mainstay.operations.run.Approval;
import dev.mainstay.operations.run.LockedPlan;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.PlanResult;
import dev.mainstay.operations.run.PlanRunner;
import dev.mainstay.operations.run.Round;
import dev.mainstay.operations.run.RunObserver;
import dev.mainstay.operations.run.RunResult;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.KnownHosts;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Mutable: runs the plans of one task under the cluster lock, and records its start and its result
 * in the logbook.
 */
final class TaskRun implements Round {

  private final TaskPlans plans;
  private final ClusterSpec spec;
  private final ClusterLock lock;
  private final Wait.Condition mustGrow;
  private final RunObserver observer;
  private final StopSignal stop = new StopSignal();
  private volatile Optional<String> suspension = Optional.empty();
  private boolean hasStarted;
  private boolean isPartial;

  /**
   * A spare that the last plan has left out. The masters now watch it, so it can be replaced too.
   */
  private Optional<String> lostSpare = Optional.empty();

  TaskRun(
      TaskPlans plans,
      ClusterLock lock,
      Wait.Condition mustGrow,
      RunObserver observer,
      StopSignal outer) {
    this.mustGrow = mustGrow;
    this.plans = plans;
    this.spec = plans.target().spec();
    this.lock = lock;
    this.observer = observer;
    outer.forwardTo(stop);
  }

  RunResult run(Approval approval) throws InterruptedException {
    plans.requireCurrent();
    Optional<String> hopeless = whyHopeless(plans.applied().logbook());
    if (hopeless.isPresent()) {
      Problem halt =
          update(logbook -> logbook.fail(hopeless.get(), isRepair())).failure().orElseThrow();
      throw new Failure.Failed(halt.code(), halt.where(), halt.what(), halt.remedy());
    }
    PlanRunner runner = new PlanRunner(plans.target(), approval, observer, stop);
    try {
      new ApplyLoop(runner, "autopilot").run(this);
    } catch (Failure failure) {
      if (hasStarted && !isInterrupted()) {
        update(logbook -> logbook.fail(String.valueOf(failure.getMessage()), isRepair()));
      }
      throw failure;
    }
    record(runner.result().plans().getLast());
    return runner.result();
  }

  /** A failure is thrown, so that the next attempt is delayed. */
  RunResult create(CreateSuccessor creation, Approval approval) throws InterruptedException {
    plans.requireCurrent();
    PlanRunner runner = new PlanRunner(plans.target(), approval, observer, stop);
    Failure.throwIfPresent(
        runner
            .run(
                "autopilot",
                Set.of(),
                _ ->
                    new LockedPlan(
                        plans.described(creation.prepare()), new StopSignal(lock::lost), () -> {}))
            .firstFailure());
    return runner.result();
  }

  private boolean isRepair() {
    return plans.task().onlyMoves();
  }

  private Optional<String> whyHopeless(Logbook logbook) {
    return logbook
        .whyHopeless(isRepair())
        .or(() ->
            spec.nodes().stream()
                .map(node -> node.name().value())
                .filter(name ->
                    Change.find(logbook.pending(), Kind.UPDATE_OS, Kind.PREPARE).isPresent()
                        && plans.task().absent().contains(name))
                .findFirst()
                .map(name -> name + " has not come back"));
  }

  @Override
  public ManagedCluster cluster() {
    return plans.target();
  }

  @Override
  public Optional<Round> next(PlanResult result) {
    return result.isDone() && isPartial ? Optional.of(this) : Optional.empty();
  }

  @Override
  public Work work() {
    return Work.REPAIRS;
  }

  @Override
  public LockedPlan open(Hosts hosts, Consent.Level level) throws InterruptedException {
    Changes changes =
        plans.next(
            why -> {
              suspension = Optional.of(why);
              stop.request();
            },
            mustGrow);
    isPartial = changes.isPartial();
    lostSpare =
        plans.task().current().stream()
            .filter(change ->
                change.kind() == Kind.REPLACE
                    && changes.unreachable().containsKey(new NodeName(change.to())))
            .map(Change::to)
            .findFirst();
    return plans.locked(lock, changes, this::start);
  }

  private void start() throws InterruptedException {
    if (!hasStarted) {
      // Planning can take minutes if it downloads a bundle.
      plans.requireCurrent();
      update(logbook -> logbook.start(plans.task().changes(), plans.target().clock().instant()));
      hasStarted = true;
    }
  }

  /**
   * After a signal or the loss of the lock, the action stays unfinished and any instance resumes
   * it.
   */
  private void record(PlanResult result) throws InterruptedException {
    Optional<String> failure =
        result.steps().values().stream()
            .filter(step -> step.outcome() == StepResult.Outcome.FAILED)
            .flatMap(step -> step.failure().stream())
            .map(cause -> String.valueOf(cause.getMessage()))
            .findFirst();
    boolean isHalfUpgraded =
        Change.find(plans.applied().logbook().pending(), Kind.UPGRADE).isPresent()
            || result.steps().entrySet().stream()
                .anyMatch(step ->
                    MaintenanceGates.guards(step.getKey())
                        && step.getValue().outcome() != StepResult.Outcome.SKIPPED);
    if (result.isDone() && lostSpare.isPresent()) {
      start();
      update(logbook ->
          logbook.fail("the spare " + lostSpare.orElseThrow() + " is unreachable", isRepair()));
    } else if (result.isDone()) {
      start();
      update(logbook ->
          plans.task().onlyMoves()
              ? logbook.suspend("the repairs are finished, but not all nodes are upgraded")
              : logbook.finish());
      plans.task().changes().stream()
          .filter(change -> change.kind() == Kind.REPLACE)
          .map(Change::nodeName)
          .forEach(new KnownHosts(plans.target().home().knownHosts())::forget);
    } else if (suspension.isPresent() && failure.isEmpty()) {
      String why = suspension.orElseThrow();
      observer.note(Message.of("Autopilot has postponed the remaining steps, because %s.", why));
      update(logbook -> logbook.postpone(why, isHalfUpgraded));
    } else if (hasStarted
        && !isInterrupted()
        && hasChangedNothing(plans.task(), plans.applied().logbook(), result.firstFailure())) {
      update(logbook -> logbook.failHarmlessly(failure.orElse("its run has failed")));
    } else if (hasStarted && !isInterrupted()) {
      String why = failure.orElse("its run has failed");
      boolean isHarmless =
          Change.find(plans.task().changes(), Kind.UPGRADE).isPresent() && !isHalfUpgraded;
      update(logbook -> isHarmless ? logbook.failMaintenance(why) : logbook.fail(why, isRepair()));
    }
  }

  /**
   * Whether an update has failed before it touched its node. A resumed update may have left the
   * node drained, and a lost connection proves nothing.
   */
  static boolean hasChangedNothing(Task task, Logbook before, Optional<Failure> failure) {
    return before.pending().isEmpty()
        && Change.find(task.changes(), Kind.UPDATE_OS).isPresent()
        && failure.filter(one -> one instanceof Failure.Failed && one.isRetryable()).isPresent();
  }

  private boolean isInterrupted() throws InterruptedException {
    return (stop.isRequested() && suspension.isEmpty()) || lock.lost().isPresent();
  }

  private Logbook update(UnaryOperator<Logbook> change) throws InterruptedException {
    return plans.update(lock, change);
  }
}
