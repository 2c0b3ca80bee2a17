package dev.mainstay.cluster.changes;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Mutable: one feature's part of a plan, and its position in the order. It changes only while
 * {@link PlanOrder} declares it.
 */
final class PlanTask {
  private final BiConsumer<FeaturePlans, Dependencies> addSteps;
  private final Set<Milestone> waitsFor = EnumSet.noneOf(Milestone.class);
  private final Map<Milestone, Function<FeaturePlans, Set<String>>> contributions =
      new EnumMap<>(Milestone.class);
  private final Map<String, String> phases = new LinkedHashMap<>();
  private Predicate<FeaturePlans> applies = _ -> true;

  private PlanTask(BiConsumer<FeaturePlans, Dependencies> addSteps) {
    this.addSteps = addSteps;
  }

  /** A task whose steps {@code addSteps} adds to the draft. */
  static PlanTask task(BiConsumer<FeaturePlans, Dependencies> addSteps) {
    return new PlanTask(addSteps);
  }

  /** Limits the task to some plans. */
  PlanTask when(Predicate<FeaturePlans> condition) {
    applies = condition;
    return this;
  }

  PlanTask unless(Predicate<FeaturePlans> condition) {
    return when(condition.negate());
  }

  PlanTask after(Milestone... milestones) {
    waitsFor.addAll(List.of(milestones));
    return this;
  }

  /** Shows a phase at this place in the plan. All of its steps contribute to {@code reached}. */
  PlanTask phase(String path, String title, Milestone... reached) {
    phases.put(path, title);
    for (Milestone milestone : reached) {
      reaches(milestone, plans -> plans.draft().ids(path));
    }
    return this;
  }

  /** As {@link #phase}, for each title by path. */
  PlanTask phases(Map<String, String> titles, Milestone... reached) {
    titles.forEach((path, title) -> phase(path, title, reached));
    return this;
  }

  /** The steps with these ids contribute to {@code milestone}. */
  PlanTask reaches(Milestone milestone, Function<FeaturePlans, Set<String>> ids) {
    contributions.merge(
        milestone, ids, (first, second) -> plans -> union(first.apply(plans), second.apply(plans)));
    return this;
  }

  Set<Milestone> waitsFor() {
    return Set.copyOf(waitsFor);
  }

  Set<Milestone> contributesTo() {
    return Set.copyOf(contributions.keySet());
  }

  Set<String> paths() {
    return Set.copyOf(phases.keySet());
  }

  /** Adds the steps to the draft of {@code plans}, and their ids to {@code reached}. */
  void plan(FeaturePlans plans, Map<Milestone, Set<String>> reached) {
    if (!applies.test(plans)) {
      return;
    }
    phases.forEach(plans.draft()::show);
    Map<Milestone, Set<String>> awaited = new EnumMap<>(Milestone.class);
    waitsFor.forEach(
        milestone -> awaited.put(milestone, reached.getOrDefault(milestone, Set.of())));
    addSteps.accept(plans, new Dependencies(awaited));
    contributions.forEach(
        (milestone, ids) -> reached.merge(milestone, ids.apply(plans), PlanTask::union));
  }

  private static Set<String> union(Set<String> first, Set<String> second) {
    return Stream.concat(first.stream(), second.stream()).collect(Collectors.toUnmodifiableSet());
  }
}
