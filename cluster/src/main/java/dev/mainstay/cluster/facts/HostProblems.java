package dev.mainstay.cluster.facts;

import dev.mainstay.model.ErrorCode;
import dev.mainstay.model.Problem;
import java.util.List;

/** Mutable: adds the problems of the host that {@code where} names to {@code all}. */
public record HostProblems(String where, List<Problem> all) {
  public void error(ErrorCode code, String what, CharSequence advice) {
    all.add(Problem.error(code, where, what, advice));
  }

  public void warning(ErrorCode code, String what, CharSequence advice) {
    all.add(Problem.warning(code, where, what, advice));
  }
}
