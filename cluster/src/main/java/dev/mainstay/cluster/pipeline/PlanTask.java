package dev.mainstay.cluster.pipeline;

import dev.mainstay.model.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Mutable: one part of a feature's plan. It changes only while the feature declares it.
 *
 * <p>Whatever a plan would repair, the status reports: it runs each task on its own facts, and
 * reports the steps. It has no bundle, and nothing from {@link Feature#observe}. A task that needs
 * those must declare {@link #reportedAs} or {@link #repairsNothing}.
 */
public final class PlanTask {
  private final Section section;
  private final Consumer<Planning> addSteps;
  private final List<ShownPhase> phases = new ArrayList<>();
  private Predicate<Planning> applies = _ -> true;

  private Optional<List<ErrorCode>> codes = Optional.empty();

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

  /** The status has checks of its own for what this task repairs, and they have these codes. */
  public PlanTask reportedAs(ErrorCode first, ErrorCode... more) {
    codes = Optional.of(Stream.concat(Stream.of(first), Stream.of(more)).toList());
    return this;
  }

  /** The task only refuses a plan, or accompanies the steps of other tasks. */
  public PlanTask repairsNothing() {
    codes = Optional.of(List.of());
    return this;
  }

  public boolean isRunByStatus() {
    return codes.isEmpty();
  }

  /** The codes of {@link #reportedAs}. */
  public List<ErrorCode> statusCodes() {
    return codes.orElse(List.of());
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
