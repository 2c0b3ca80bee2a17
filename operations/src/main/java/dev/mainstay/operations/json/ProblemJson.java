package dev.mainstay.operations.json;

import dev.mainstay.model.Failure;
import dev.mainstay.model.Problem;
import java.util.List;
import java.util.stream.Stream;

/** One entry of a {@code problems} list. */
public record ProblemJson(String severity, String where, String what, String advice, String code) {
  public static List<ProblemJson> of(List<Problem> problems) {
    return of(problems, List.of());
  }

  /** The problems, followed by one for each unreachable host. */
  public static List<ProblemJson> of(List<Problem> problems, List<Failure> unreachable) {
    return Stream.concat(problems.stream(), unreachable.stream().map(Failure::asProblem))
        .map(problem ->
            new ProblemJson(
                problem.severity().word(),
                problem.where(),
                problem.what(),
                problem.advice(),
                problem.code().id()))
        .toList();
  }
}
