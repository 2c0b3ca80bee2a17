package dev.mainstay.server.http;

import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.operations.json.ProblemJson;
import java.util.List;
import java.util.Optional;

/** The body of every response with an error status. */
public record ErrorBody(Cause error) {
  /** {@code code} has a section in docs/troubleshooting. */
  public record Cause(
      int status, String code, String what, String advice, List<ProblemJson> problems) {}

  /** Empty if {@code failure} is a bug, and not something that the user can act on. */
  static Optional<Cause> causeOf(RuntimeException failure) {
    String what = String.valueOf(failure.getMessage());
    return switch (failure) {
      case Rejected it ->
          Optional.of(new Cause(it.code().status, it.code().id(), what, it.advice(), List.of()));
      case Failure it ->
          Optional.of(
              new Cause(
                  status(it), it.code().id(), what, it.advice(), ProblemJson.of(it.problems())));
      default -> Optional.empty();
    };
  }

  static Cause internalCause() {
    return new Cause(
        500,
        GeneralError.INTERNAL_ERROR.id(),
        "the console could not handle the request",
        "The log of the console has the details.",
        List.of());
  }

  private static int status(Failure failure) {
    return switch (failure) {
      case Failure.Usage _ -> 400;
      case Failure.InvalidFile _ -> 422;
      case Failure.Refused _, Failure.Locked _ -> 409;
      default -> 502;
    };
  }
}
