package dev.mainstay.operations.json;

import dev.mainstay.model.ErrorCode;
import dev.mainstay.model.Failure;
import java.util.List;

/** The output of a command that failed before it had a result. */
public record ErrorJson(Detail error) {
  /** The failure, and the problems that its message lists. */
  public record Detail(
      int exitCode, String what, String advice, String code, List<ProblemJson> problems) {}

  public static ErrorJson of(int exitCode, Throwable error, ErrorCode code) {
    String what = String.valueOf(error.getMessage());
    return new ErrorJson(
        error instanceof Failure failure
            ? new Detail(
                exitCode, what, failure.advice(), code.id(), ProblemJson.of(failure.problems()))
            : new Detail(exitCode, what, "", code.id(), List.of()));
  }
}
