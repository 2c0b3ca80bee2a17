package dev.mainstay.cluster.causes;

import dev.mainstay.cluster.failover.FailoverError;
import dev.mainstay.model.Problem;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * How the problems of a status relate to each other.
 *
 * @param roots the root cause of each problem that is only a consequence
 * @param outages the details of each problem that is about a component that is down
 */
public record Causes(Map<Problem, Problem> roots, Map<Problem, Outage> outages) {
  public static final Causes NONE = new Causes(Map.of(), Map.of());

  public Causes {
    roots = Map.copyOf(roots);
    outages = Map.copyOf(outages);
  }

  /** The root cause of {@code problem}; empty if no other problem explains it. */
  public Optional<Problem> of(Problem problem) {
    return Optional.ofNullable(roots.get(problem));
  }

  public Optional<Outage> outage(Problem problem) {
    return Optional.ofNullable(outages.get(problem));
  }

  /**
   * Whether a consequence with this code keeps its advice. Fencing is a choice that the advice for
   * the cause does not mention.
   */
  public static boolean keepsAdvice(String code) {
    return Stream.of(FailoverError.values()).anyMatch(error -> error.id().equals(code));
  }

  /** The order of root causes for a reader: errors first, then those that explain the most. */
  public static <T> Comparator<T> mainFirst(Predicate<T> hasError, ToIntFunction<T> consequences) {
    return Comparator.comparing(hasError::test).thenComparingInt(consequences).reversed();
  }

  /** Each root cause with its consequences, in the order of {@code problems}. */
  public Map<Problem, List<Problem>> group(List<Problem> problems) {
    Map<Problem, List<Problem>> groups = new LinkedHashMap<>();
    for (Problem problem : problems) {
      List<Problem> consequences =
          groups.computeIfAbsent(of(problem).orElse(problem), _ -> new ArrayList<>());
      if (of(problem).isPresent()) {
        consequences.add(problem);
      }
    }
    return groups;
  }
}
