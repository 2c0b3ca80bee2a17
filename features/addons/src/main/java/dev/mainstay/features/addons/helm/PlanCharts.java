package dev.mainstay.features.addons.helm;

import dev.mainstay.cluster.pipeline.AddonWork;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.PlanDraft;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.engine.Step;
import dev.mainstay.features.addons.charts.WantedRelease;
import dev.mainstay.features.addons.releases.ReleaseName;
import dev.mainstay.model.Problem;
import java.util.List;
import java.util.Set;

/**
 * The steps for add-ons. They do not depend on other steps yet.
 *
 * @param removals in the reverse order of installation
 * @param installs in the order of the cluster file
 * @param contents the digests of the charts and values that the steps use
 * @param isComplete false if the plan leaves releases that may differ from the cluster file
 */
public record PlanCharts(
    List<Step<Action>> removals,
    List<Step<Action>> installs,
    List<String> contents,
    List<Problem> warnings,
    boolean isComplete) {

  public static final PlanCharts NONE =
      new PlanCharts(List.of(), List.of(), List.of(), List.of(), true);
  public static final PlanCharts NOT_INSPECTED =
      new PlanCharts(List.of(), List.of(), List.of(), List.of(), false);

  public PlanCharts {
    removals = List.copyOf(removals);
    installs = List.copyOf(installs);
    contents = List.copyOf(contents);
    warnings = List.copyOf(warnings);
  }

  /**
   * Adds the steps to {@code draft}. Each waits for the one before it, and the first for {@code
   * after}.
   */
  public void addTo(PlanDraft draft, Set<String> after) {
    Set<String> previous = after;
    for (Step<Action> step : removals) {
      previous = Set.of(draft.add(AddonWork.REMOVE, step.alsoAfter(previous)));
    }
    for (Step<Action> step : installs) {
      previous = Set.of(draft.add(AddonWork.INSTALL, step.alsoAfter(previous)));
    }
  }

  public PlanCharts withoutInstalls() {
    return new PlanCharts(
        removals, List.of(), List.of(), warnings, isComplete && installs.isEmpty());
  }

  /** With some of its installations, in a new order. */
  PlanCharts withInstalls(List<Step<Action>> possible) {
    return new PlanCharts(
        removals, possible, contents, warnings, isComplete && possible.size() == installs.size());
  }

  public AddonWork summary() {
    return new AddonWork(contents, !removals.isEmpty(), isComplete);
  }

  static Step<Action> installStep(
      WantedRelease wanted, StepReason reason, String what, ChartAction action) {
    return Steps.onCluster(
        AddonWork.INSTALL + "/" + wanted.addon().name(), reason, what, Set.of(), action);
  }

  static Step<Action> removalStep(ChartAction.Remove action) {
    ReleaseName name = action.release;
    return Steps.onCluster(
        AddonWork.REMOVE + "/" + name,
        StepReason.ADDON_UNWANTED,
        "remove %s from the namespace %s, and keep the CRDs and claims that it contains"
            .formatted(name.name(), name.namespace()),
        Set.of(),
        action);
  }
}
