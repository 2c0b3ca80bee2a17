package dev.mainstay.cli.options;

import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.GoDuration;
import java.time.Duration;

/** Creates failures for command lines that picocli accepts but that are still invalid. */
public final class Usage {
  private Usage() {}

  public static Failure error(String what, CharSequence advice) {
    return new Failure.Usage(GeneralError.USAGE, what, advice);
  }

  /** For two options that exclude each other. */
  public static Failure conflict(String first, String second) {
    return error(first + " cannot be combined with " + second, "Pass only one of them.");
  }

  /** For an option that is valid only together with another one. */
  public static Failure requires(String given, String required) {
    return error(
        given + " requires " + required, "Add `" + required + "`, or remove `" + given + "`.");
  }

  /** The value of an option that takes a positive duration. */
  public static Duration timeout(String option, String text) {
    return GoDuration.parse(text)
        .filter(Duration::isPositive)
        .orElseThrow(() ->
            error(
                option + ": \"" + text + "\" is not a duration",
                "Use a value such as 90s, 5m or 1h."));
  }
}
