package dev.mainstay.features.adoption;

import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.Problem;
import dev.mainstay.model.ProblemSummary;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Mutable: what prevents an adoption, and what the owner should know before one. */
final class Findings {
  private final Set<Problem> problems = new LinkedHashSet<>();

  void refuse(String where, String what, CharSequence advice) {
    add(Problem.error(AdoptError.ADOPTION_UNSUPPORTED, where, what, advice));
  }

  void note(String where, String what, CharSequence advice) {
    add(Problem.warning(AdoptError.ADOPTION_NOTE, where, what, advice));
  }

  void add(Problem problem) {
    problems.add(problem);
  }

  /**
   * The warnings so far.
   *
   * @throws Failure.Refused with all errors, if there are any
   */
  List<Problem> require() {
    List<Problem> errors = problems.stream().filter(Problem::isError).toList();
    if (!errors.isEmpty()) {
      throw new Failure.Refused(
          AdoptError.ADOPTION_REFUSED,
          Message.of("the cluster cannot be adopted as it is\n%s", ProblemSummary.report(errors)),
          "Nothing was changed. Fix these problems, then run the same command again.",
          errors);
    }
    return List.copyOf(problems);
  }
}
