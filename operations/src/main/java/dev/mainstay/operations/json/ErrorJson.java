package dev.mainstay.operations.json;

import dev.mainstay.model.ErrorCode;

/** The output of a command that failed before it had a result. */
public record ErrorJson(Detail error) {
  /** The failure. */
  public record Detail(int exitCode, String what, String advice, String code) {}

  public static ErrorJson of(int exitCode, String what, String advice, ErrorCode code) {
    return new ErrorJson(new Detail(exitCode, what, advice, code.id()));
  }
}
