package dev.mainstay.operations.json;

import dev.mainstay.operations.CheckOperation;
import java.util.List;

/** The output of {@code check}. */
public record CheckJson(boolean valid, List<ProblemJson> problems) {
  public static CheckJson of(CheckOperation.Result result) {
    return new CheckJson(result.exitCode() == 0, ProblemJson.of(result.problems()));
  }
}
