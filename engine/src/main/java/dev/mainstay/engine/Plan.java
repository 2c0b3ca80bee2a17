package dev.mainstay.engine;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Everything that a run will do, as phases in display order. Every phase has at least one step. A
 * step depends only on earlier steps, so a plan has no cycles.
 */
public record Plan<A>(List<Phase<A>> phases) {
  public Plan {
    phases = phases.stream().filter(phase -> !phase.steps().isEmpty()).toList();
    Set<String> before = new HashSet<>();
    for (Phase<A> phase : phases) {
      for (Step<A> step : phase.steps()) {
        if (!before.containsAll(step.after())) {
          throw new IllegalArgumentException(step.id() + " waits for a step not before it");
        }
        if (!before.add(step.id())) {
          throw new IllegalArgumentException("two steps are called " + step.id());
        }
      }
    }
  }

  /** In reading order. */
  public List<Step<A>> steps() {
    return phases.stream().flatMap(phase -> phase.steps().stream()).toList();
  }

  /**
   * A part of it: some of its steps, in the same phases and order. They wait for each other as
   * before, and for what is left out no more.
   */
  public Plan<A> only(Set<Step<A>> steps) {
    Set<String> ids = steps.stream().map(Step::id).collect(Collectors.toSet());
    return new Plan<>(
        phases.stream()
            .map(phase ->
                new Phase<>(
                    phase.path(),
                    phase.title(),
                    phase.steps().stream()
                        .filter(steps::contains)
                        .map(step -> step.afterOnly(ids))
                        .toList()))
            .toList());
  }

  /**
   * The plan without some steps. A step that waited for one of them waits for its predecessors
   * instead.
   */
  public Plan<A> without(Predicate<Step<A>> isOmitted) {
    Map<String, Set<String>> substitutes = new HashMap<>();
    List<Phase<A>> rest = new ArrayList<>();
    for (Phase<A> phase : phases) {
      List<Step<A>> kept = new ArrayList<>();
      for (Step<A> step : phase.steps()) {
        Set<String> after =
            step.after().stream()
                .flatMap(id -> substitutes.getOrDefault(id, Set.of(id)).stream())
                .collect(Collectors.toSet());
        if (isOmitted.test(step)) {
          substitutes.put(step.id(), after);
        } else {
          kept.add(step.afterOnly(after).alsoAfter(after));
        }
      }
      rest.add(new Phase<>(phase.path(), phase.title(), kept));
    }
    return new Plan<>(rest);
  }

  public boolean isEmpty() {
    return phases.isEmpty();
  }
}
