package dev.mainstay.operations.run;

import dev.mainstay.cluster.changes.ApplyChanges;
import dev.mainstay.cluster.nodes.gate.Consent;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.engine.Journal;
import dev.mainstay.engine.RunListener;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.ssh.Hosts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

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

  private ManagedCluster cluster;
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

  /** Whether a person reviews the next plan. */
  public boolean isReviewed() {
    return consent() == Consent.Level.REVIEWED;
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

  /** Records all later plans as parts of a step of another run, which is the one to resume. */
  public void markAsNested() {
    isNested = true;
  }

  /** Later plans are for the same cluster with other nodes. */
  public void switchTo(ManagedCluster other) {
    cluster = other;
  }

  /** The results of all plans so far. */
  public RunResult result() {
    return new RunResult(results);
  }

  /**
   * Runs one plan.
   *
   * @param command the name of the run in the journal
   * @param replaced as for {@link ManagedCluster#connect(Set)}
   */
  public PlanResult run(String command, Set<NodeName> replaced, LockedPlan.Source source)
      throws InterruptedException {
    PlanResult result = approveAndRun(command, replaced, source);
    if (approval instanceof Approval.Given && !result.steps().isEmpty()) {
      approveRemainingPlans();
    }
    results.add(result);
    observer.finished(result);
    return result;
  }

  private PlanResult approveAndRun(String command, Set<NodeName> replaced, LockedPlan.Source source)
      throws InterruptedException {
    if (stop.isRequested() && !results.isEmpty()) {
      return PlanResult.withoutSteps(results.getLast().proposal(), PlanResult.Outcome.INTERRUPTED);
    }
    Optional<String> answered = Optional.empty();
    while (true) {
      Proposal proposal;
      try (Hosts hosts = cluster.connect(replaced);
          LockedPlan locked = source.open(hosts)) {
        proposal = locked.prepared().proposal();
        if (answered.isPresent() && answered.get().equals(proposal.digest())) {
          return execute(command, hosts, locked);
        }
        answered.ifPresent(_ ->
            observer.note(
                Message.from(
                    "The plan changed while Mainstay was waiting for your answer, so the plan was"
                        + " not run.")));
        observer.planned(proposal);
        if (proposal.plan().isEmpty()) {
          return PlanResult.withoutSteps(proposal, PlanResult.Outcome.DONE);
        }
        if (stop.isRequested()) {
          return PlanResult.withoutSteps(proposal, PlanResult.Outcome.INTERRUPTED);
        }
        if (!(approval instanceof Approval.Ask)) {
          refuseIfChanged(proposal);
          return execute(command, hosts, locked);
        }
      }
      if (approval instanceof Approval.Ask ask && !ask.isApproved().test(proposal)) {
        return PlanResult.withoutSteps(proposal, PlanResult.Outcome.DECLINED);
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

  private PlanResult execute(String command, Hosts hosts, LockedPlan locked)
      throws InterruptedException {
    Optional<Failure> lost = locked.stop().forbids();
    if (lost.isPresent()) {
      throw lost.get();
    }
    return new SharedHistory(cluster)
        .record(
            hosts, command, locked.prepared().proposal(), () -> runWithJournal(command, locked));
  }

  private PlanResult runWithJournal(String command, LockedPlan locked) throws InterruptedException {
    Proposal proposal = locked.prepared().proposal();
    Map<String, String> facts = new HashMap<>(locked.prepared().facts());
    facts.put(COMMAND, command);
    facts.put(RESUME, proposal.wording().resume().toString());
    facts.put(OWNER, Owner.thisProcess(cluster.clock()));
    facts.put("file", cluster.file().toAbsolutePath().normalize().toString());
    if (isNested) {
      facts.put(NESTED, "true");
    }
    stop.forwardTo(locked.stop());
    try (Journal<Action> journal = cluster.runs().start(facts, cluster.clock())) {
      journal.planned(proposal.plan());
      List<RunListener<Action>> listeners = new ArrayList<>(List.of(journal));
      listeners.addAll(observer.starting(proposal));
      long start = System.nanoTime();
      ApplyChanges.Result result = locked.prepared().work().run(listeners, locked.stop());
      PlanResult.Outcome outcome =
          result.isDone()
              ? PlanResult.Outcome.DONE
              : locked.stop().isRequested()
                  ? PlanResult.Outcome.INTERRUPTED
                  : PlanResult.Outcome.FAILED;
      try {
        journal.end(outcome.word());
      } catch (Failure unwritable) {
        // the user must still learn what the steps did
        observer.note(unwritable.report());
        outcome = PlanResult.Outcome.FAILED;
      }
      return new PlanResult(
          proposal,
          outcome,
          result.steps(),
          result.certificates(),
          Duration.ofNanos(System.nanoTime() - start));
    }
  }
}
