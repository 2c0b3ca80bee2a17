package dev.mainstay.operations.run;

import dev.mainstay.cluster.gate.Consent;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.ssh.Hosts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Mutable: runs the plans of one operation.
 *
 * <pre>
 * 1. Connect, take the cluster lock and plan.
 * 2. If a person must be asked, release the lock, ask, and go back to 1.
 * 3. Run the plan only if its digest is the approved one, and record it in a journal.
 * </pre>
 */
public final class PlanRunner {
  /** Keys of the first line of a journal. They are a stored format. */
  public static final String COMMAND = "command";

  public static final String RESUME = "goOn";
  public static final String OWNER = "owner";
  public static final String NESTED = "nested";

  /** What the run changes, if its steps do not say that well. */
  public static final String CHANGES = "changes";

  private final ManagedCluster cluster;
  private final RunObserver observer;
  private final StopSignal stop;
  private final List<PlanResult> results = new ArrayList<>();
  private Approval approval;
  private boolean isNested;

  public PlanRunner(
      ManagedCluster cluster, Approval approval, RunObserver observer, StopSignal stop) {
    this.cluster = cluster;
    this.approval = approval;
    this.observer = observer;
    this.stop = stop;
  }

  /** How the next plan is confirmed. */
  public Consent.Level consent() {
    return switch (approval) {
      case Approval.Unattended _ -> Consent.Level.NONE;
      case Approval.Automatic _ -> Consent.Level.YES;
      case Approval.Given _, Approval.Ask _ -> Consent.Level.REVIEWED;
    };
  }

  /** Runs all later plans without asking, because the approved plan announced them. */
  public void approveRemainingPlans() {
    approval = Approval.UNATTENDED;
  }

  /** Records its plans as parts of an outline, which is the run to resume. */
  PlanRunner nested() {
    isNested = true;
    return this;
  }

  /** The results of all plans so far. */
  public RunResult result() {
    return new RunResult(results);
  }

  PlanResult last() {
    return results.getLast();
  }

  /**
   * Runs one plan that is not part of a loop.
   *
   * @param command the name of the run in the journal
   * @param replaced as for {@link ManagedCluster#connect(Set)}
   */
  public PlanResult run(String command, Set<NodeName> replaced, LockedPlan.Source source)
      throws InterruptedException {
    return finish(
        approve(
            cluster,
            replaced,
            source,
            (hosts, locked) -> execute(command, cluster, hosts, locked),
            Function.identity()));
  }

  /** Runs the plan of {@code round}. If that is an outline, it is only opened. */
  Optional<Outline> start(String command, Round round) throws InterruptedException {
    Function<PlanResult, Optional<Outline>> ended =
        result -> {
          finish(result);
          return Optional.empty();
        };
    return approve(
        round.cluster(),
        round.replaced(),
        hosts -> round.open(hosts, consent()),
        (hosts, locked) ->
            Outline.isOutline(locked.prepared().proposal().plan())
                ? Optional.of(new Outline(round, record(command, round.cluster(), locked), stop))
                : ended.apply(execute(command, round.cluster(), hosts, locked)),
        ended);
  }

  PlanResult finish(PlanResult result) {
    if (approval instanceof Approval.Given && !result.steps().isEmpty()) {
      approveRemainingPlans();
    }
    results.add(result);
    observer.finished(result);
    return result;
  }

  /** What happens to an approved plan while the lock is held. */
  private interface Start<T> {
    T run(Hosts hosts, LockedPlan locked) throws InterruptedException;
  }

  /** {@code otherwise} gets the result of a plan that is empty, interrupted or declined. */
  private <T> T approve(
      ManagedCluster target,
      Set<NodeName> replaced,
      LockedPlan.Source source,
      Start<T> start,
      Function<PlanResult, T> otherwise)
      throws InterruptedException {
    if (stop.isRequested() && !results.isEmpty()) {
      return otherwise.apply(
          PlanResult.withoutSteps(results.getLast().proposal(), PlanResult.Outcome.INTERRUPTED));
    }
    Optional<String> answered = Optional.empty();
    while (true) {
      Proposal proposal;
      try (Hosts hosts = target.connect(replaced);
          LockedPlan locked = source.open(hosts)) {
        proposal = locked.prepared().proposal();
        if (answered.isPresent() && answered.get().equals(proposal.digest())) {
          return start.run(hosts, locked);
        }
        answered.ifPresent(_ ->
            observer.note(
                Message.from(
                    "The plan changed while Mainstay was waiting for your answer, so the plan was"
                        + " not run.")));
        observer.planned(proposal);
        if (proposal.plan().isEmpty()) {
          return otherwise.apply(PlanResult.withoutSteps(proposal, PlanResult.Outcome.DONE));
        }
        if (stop.isRequested()) {
          return otherwise.apply(PlanResult.withoutSteps(proposal, PlanResult.Outcome.INTERRUPTED));
        }
        if (!(approval instanceof Approval.Ask)) {
          refuseIfChanged(proposal);
          return start.run(hosts, locked);
        }
      }
      if (approval instanceof Approval.Ask ask && !ask.isApproved().test(proposal)) {
        return otherwise.apply(PlanResult.withoutSteps(proposal, PlanResult.Outcome.DECLINED));
      }
      answered = Optional.of(proposal.digest());
    }
  }

  private void refuseIfChanged(Proposal proposal) {
    if (approval instanceof Approval.Given given && !given.digest().equals(proposal.digest())) {
      throw new Failure.Refused(
          RunError.PLAN_CHANGED,
          "the plan has changed since it was approved",
          "Nothing was changed. Review and approve the current plan.");
    }
  }

  private PlanResult execute(String command, ManagedCluster target, Hosts hosts, LockedPlan locked)
      throws InterruptedException {
    Failure.throwIfPresent(locked.stop().forbids());
    stop.forwardTo(locked.stop());
    return new SharedHistory(target)
        .record(
            hosts,
            command,
            locked.prepared(),
            () -> {
              try (Recording recording = record(command, target, locked)) {
                return recording.end(
                    locked.prepared().work().run(recording.listeners(), locked.stop()),
                    locked.stop());
              }
            });
  }

  private Recording record(String command, ManagedCluster target, LockedPlan locked) {
    Proposal proposal = locked.prepared().proposal();
    Map<String, String> facts = new HashMap<>(locked.prepared().facts());
    facts.put(COMMAND, command);
    facts.put(RESUME, proposal.wording().resume().toString());
    facts.put(OWNER, Owner.thisProcess(target.clock()));
    facts.put("file", target.file().toAbsolutePath().normalize().toString());
    if (isNested) {
      facts.put(NESTED, "true");
    }
    return Recording.start(target, proposal, facts, observer);
  }
}
