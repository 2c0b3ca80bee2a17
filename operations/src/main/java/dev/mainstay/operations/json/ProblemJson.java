package dev.mainstay.operations.json;

import dev.mainstay.cluster.causes.Causes;
import dev.mainstay.cluster.causes.Outage;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Problem;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One entry of a {@code problems} list. Only {@code status} has the last two fields.
 *
 * @param causedBy the index in the same list of the problem that explains this one
 * @param outage what the node knows about a component that is down
 */
public record ProblemJson(
    String severity,
    String where,
    String what,
    String advice,
    String code,
    @Nullable Integer causedBy,
    @Nullable OutageJson outage) {
  /**
   * Why a component on the node {@code where} is down. The log to read is that of {@code
   * logComponent}.
   */
  public record OutageJson(
      String component,
      @Nullable String since,
      String reason,
      @Nullable String logLine,
      @Nullable String logComponent) {
    static OutageJson of(Outage outage) {
      return new OutageJson(
          outage.component().word(),
          outage.since().map(Instant::toString).orElse(null),
          outage.reason(),
          outage.logLine().orElse(null),
          outage.reporter().word());
    }
  }

  public static List<ProblemJson> of(List<Problem> problems) {
    return of(problems, Causes.NONE);
  }

  /** The problems, followed by one for each unreachable host. */
  public static List<ProblemJson> of(List<Problem> problems, List<Failure> unreachable) {
    return of(
        Stream.concat(problems.stream(), unreachable.stream().map(Failure::asProblem)).toList());
  }

  static List<ProblemJson> of(List<Problem> problems, Causes causes) {
    Map<Problem, Integer> indexes = new HashMap<>();
    for (int i = 0; i < problems.size(); i++) {
      indexes.putIfAbsent(problems.get(i), i);
    }
    return problems.stream()
        .map(problem ->
            new ProblemJson(
                problem.severity().word(),
                problem.where(),
                problem.what(),
                problem.advice(),
                problem.code().id(),
                causes.of(problem).map(indexes::get).orElse(null),
                causes.outage(problem).map(OutageJson::of).orElse(null)))
        .toList();
  }
}
