package dev.mainstay.server.health;

import dev.mainstay.cluster.causes.Causes;
import dev.mainstay.operations.json.ProblemJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A problem that no other one explains, and the problems that follow from it. None has {@code
 * causedBy}.
 */
public record RootCause(ProblemJson problem, List<ProblemJson> consequences) {
  /** Groups a whole list of problems, with the main cause first. */
  public static List<RootCause> of(List<ProblemJson> problems) {
    Map<Integer, List<ProblemJson>> groups = new TreeMap<>();
    for (int i = 0; i < problems.size(); i++) {
      ProblemJson one = problems.get(i);
      List<ProblemJson> consequences =
          groups.computeIfAbsent(
              Objects.requireNonNullElse(one.causedBy(), i), _ -> new ArrayList<>());
      if (one.causedBy() != null) {
        consequences.add(
            new ProblemJson(
                one.severity(),
                one.where(),
                one.what(),
                one.advice(),
                one.code(),
                null,
                one.outage()));
      }
    }
    return groups.entrySet().stream()
        .map(group -> new RootCause(problems.get(group.getKey()), group.getValue()))
        .sorted(Causes.mainFirst(RootCause::isError, cause -> cause.consequences().size()))
        .toList();
  }

  /** The problem and its consequences. */
  public Stream<ProblemJson> all() {
    return Stream.concat(Stream.of(problem), consequences.stream());
  }

  public boolean isError() {
    return all().anyMatch(one -> one.severity().equals("error"));
  }

  /** One line that anyone may read. */
  String headline() {
    ProblemJson.OutageJson outage = problem.outage();
    return problem.where()
        + ": "
        + (outage == null
            ? problem.what().lines().findFirst().orElse("")
            : outage.component() + " " + outage.reason());
  }

  /** {@code problem} for someone who may not read logs. */
  static ProblemJson withoutLog(ProblemJson problem) {
    ProblemJson.OutageJson outage = problem.outage();
    return new ProblemJson(
        problem.severity(),
        problem.where(),
        problem.what(),
        problem.advice(),
        problem.code(),
        problem.causedBy(),
        outage == null
            ? null
            : new ProblemJson.OutageJson(
                outage.component(), outage.since(), outage.reason(), null, outage.logComponent()));
  }
}
