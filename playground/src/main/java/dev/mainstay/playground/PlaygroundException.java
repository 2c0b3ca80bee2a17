package dev.mainstay.playground;

import dev.mainstay.model.ErrorCode;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.Message;
import dev.mainstay.model.Reportable;
import dev.mainstay.model.storage.FileErrors;
import java.io.IOException;

/**
 * A playground operation failed. {@link #getMessage()} contains what happened and the advice.
 * {@link #report()} adds the code.
 */
public sealed class PlaygroundException extends RuntimeException implements Reportable {
  private final ErrorCode code;
  private final String what;
  private final Message remedy;

  /**
   * @param what what happened
   * @param advice what to do; may be empty
   */
  public PlaygroundException(ErrorCode code, String what, CharSequence advice) {
    super(what + (advice.isEmpty() ? "" : "\n    " + Message.from(advice).indented()));
    this.code = code;
    this.what = what;
    this.remedy = Message.from(advice);
  }

  public PlaygroundException(ErrorCode code, String what, CharSequence advice, Throwable cause) {
    this(code, what, advice);
    initCause(cause);
  }

  /** A local file could not be used. The reason is appended to {@code what}. */
  static PlaygroundException ofFile(String what, String advice, IOException cause) {
    return new PlaygroundException(
        GeneralError.LOCAL_IO, what + ": " + FileErrors.reason(cause), advice, cause);
  }

  @Override
  public ErrorCode code() {
    return code;
  }

  /** What happened, without the advice. */
  public String what() {
    return what;
  }

  /** What to do next; may be empty. */
  public Message remedy() {
    return remedy;
  }

  @Override
  public Message report() {
    return Message.report(what, remedy, code);
  }

  /** Another process is working on the same playground. Trying again later may succeed. */
  public static final class Busy extends PlaygroundException {
    Busy(String message) {
      super(
          PlaygroundError.PLAYGROUND_BUSY,
          message,
          "Wait until that process finishes, then run the same command again.");
    }
  }
}
