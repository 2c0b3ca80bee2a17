package dev.mainstay.cluster.pipeline;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Mutable: one part of a feature's plan. It changes only while the feature declares it. */
public final class PlanTask {
  private final Section section;
  private final Consumer<Planning> addSteps;
  private final List<ShownPhase> phases = new ArrayList<>();
  private Predicate<Planning> applies = _ -> true;

  private record ShownPhase(String path, String title, List<Milestone> reached) {}

  public PlanTask(Section section, Consumer<Planning> addSteps) {
    this.section = section;
    this.addSteps = addSteps;
  }

  /**
   * A task that uses {@link Planning#addApiStep}. If the API is down, it is left to the next plan.
   */
  public static PlanTask throughApi(Section section, Consumer<Planning> addSteps) {
    return new PlanTask(section, addSteps)
        .when(Planning::knowsApi)
        .phase(Planning.API_PHASE, "apply add-ons and store the configuration");
  }

  /** Limits the task to some plans. */
  public PlanTask when(Predicate<Planning> condition) {
    applies = condition;
    return this;
  }

  /** Shows a phase at this place in the plan. All of its steps contribute to {@code reached}. */
  public PlanTask phase(String path, String title, Milestone... reached) {
    phases.add(new ShownPhase(path, title, List.of(reached)));
    return this;
  }

  public Section section() {
    return section;
  }

  public List<String> paths() {
    return phases.stream().map(ShownPhase::path).toList();
  }

  void addTo(Planning plan) {
    if (applies.test(plan)) {
      phases.forEach(phase -> plan.draft().show(phase.path(), phase.title()));
      addSteps.accept(plan);
      phases.forEach(phase ->
          phase
              .reached()
              .forEach(milestone -> plan.reach(milestone, plan.draft().ids(phase.path()))));
    }
  }
}
