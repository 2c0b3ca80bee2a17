package dev.mainstay.operations.run;

import dev.mainstay.cluster.changes.ApplyChanges;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.engine.Journal;
import dev.mainstay.engine.RunListener;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.model.Failure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The journal and the other listeners of a plan that is running. */
record Recording(
    Proposal proposal,
    Journal<Action> journal,
    List<RunListener<Action>> listeners,
    RunObserver observer,
    long start)
    implements AutoCloseable {
  /** {@code facts} are the first line of the journal. */
  static Recording start(
      ManagedCluster cluster, Proposal proposal, Map<String, String> facts, RunObserver observer) {
    Journal<Action> journal = cluster.runs().start(facts, cluster.clock());
    try {
      journal.planned(proposal.plan());
      List<RunListener<Action>> listeners = new ArrayList<>(List.of(journal));
      listeners.addAll(observer.starting(proposal));
      return new Recording(proposal, journal, listeners, observer, System.nanoTime());
    } catch (RuntimeException failed) {
      journal.close();
      throw failed;
    }
  }

  PlanResult end(ApplyChanges.Result result, StopSignal stop) {
    PlanResult.Outcome outcome = PlanResult.Outcome.of(result.isDone(), stop);
    try {
      journal.end(outcome.word());
    } catch (Failure unwritable) {
      // The user must still learn what the steps did.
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

  @Override
  public void close() {
    journal.close();
  }
}
