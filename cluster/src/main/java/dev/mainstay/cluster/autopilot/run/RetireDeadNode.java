package dev.mainstay.cluster.autopilot.run;

import dev.mainstay.cluster.autopilot.AutopilotReason;
import dev.mainstay.cluster.autopilot.logbook.LogbookStore;
import dev.mainstay.cluster.failover.DeadVotes;
import dev.mainstay.cluster.nodes.remove.PlanRemovals;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.GoDuration;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.autopilot.AutopilotSpec;
import dev.mainstay.model.file.AutopilotKeys;
import dev.mainstay.model.file.FailoverKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The first step of a replacement. It is the last point at which a returning node stays in the
 * cluster.
 *
 * @param applied the configuration that still has the node
 * @param cancel stops the run for a reason
 */
public record RetireDeadNode(ClusterSpec applied, NodeSpec node, Consumer<String> cancel)
    implements RunnableAction {
  private static final String PHASE = "nodes/dead";

  /**
   * {@code plan}, in which every step waits for this one. The etcd member stays until the host of
   * {@code spare} is prepared.
   */
  public Plan<Action> addTo(Plan<Action> plan, String spare) {
    Step<Action> first =
        Steps.onNode(
            PHASE,
            node,
            AutopilotReason.NODE_DEAD,
            "wait until a majority of the masters has seen the node dead for "
                + GoDuration.text(limits().after())
                + (fences() ? ", then power it off with the fence script" : ""),
            Disruption.NODE,
            Set.of(),
            this);
    List<Phase<Action>> phases =
        new ArrayList<>(
            List.of(new Phase<>(PHASE, "confirm that the node is dead", List.of(first))));
    Set<String> preparation = new HashSet<>(Set.of(first.id()));
    for (Phase<Action> phase : plan.phases()) {
      Set<String> after =
          phase.path().equals(PlanRemovals.REMOVE) ? preparation : Set.of(first.id());
      phases.add(
          new Phase<>(
              phase.path(),
              phase.title(),
              phase.steps().stream().map(step -> step.alsoAfter(after)).toList()));
      phase.steps().stream()
          .filter(step -> step.node().equals(spare))
          .map(Step::id)
          .forEach(preparation::add);
    }
    return new Plan<>(phases);
  }

  private boolean fences() {
    return applied.get(FailoverKeys.FAILOVER).fence().isPresent();
  }

  @Override
  public boolean run(StepContext context, Progress progress) throws InterruptedException {
    int masters = applied.masters().size();
    if (!staysDead(context, progress)) {
      cancel.accept("the masters no longer report " + node.name() + " as dead");
      return false;
    }
    if (fences()) {
      context
          .remote()
          .run(
              context.controlPlane().readyMaster(),
              "fencing " + node.name(),
              "failover/fence",
              List.of(
                  applied.kubernetesName(node).value(),
                  node.address().value(),
                  String.valueOf(masters)),
              Duration.ofMinutes(5));
    }
    new LogbookStore(context.remote())
        .update(
            context.spec(),
            logbook -> logbook.retire(node.name()),
            context.observe().clock().instant());
    return true;
  }

  private AutopilotSpec.Replace limits() {
    return applied.get(AutopilotKeys.AUTOPILOT).replace().orElseThrow();
  }

  /** The wait is short: each master's count either grows or restarts at zero. */
  private boolean staysDead(StepContext context, Progress progress) throws InterruptedException {
    progress.at("waiting for the votes of the masters");
    while (!context.remote().endsWaits()) {
      DeadVotes votes =
          DeadVotes.query(
              context.remote(),
              context.facts().reachable(applied.masters()),
              applied.kubernetesName(node));
      if (votes.agreeOn(limits().after(), applied.masters().size())) {
        return true;
      }
      if (!votes.agreeOn(limits().plannedAfter(), applied.masters().size())) {
        break;
      }
      Thread.sleep(Duration.ofSeconds(1));
    }
    return false;
  }
}
