package dev.mainstay.bundle;

import dev.mainstay.model.ErrorCode;
import dev.mainstay.model.Message;
import dev.mainstay.model.Reportable;

/**
 * A bundle could not be created or read. {@link #getMessage()} contains the location, what happened
 * and the advice. {@link #report()} adds the code.
 */
public sealed class BundleException extends RuntimeException implements Reportable {
  private final ErrorCode code;
  private final String where;
  private final String what;
  private final Message remedy;

  /**
   * @param where the file, URL or component that the failure concerns
   * @param what what was tried and what the result was
   * @param advice what to do; may be empty
   */
  public BundleException(ErrorCode code, String where, String what, CharSequence advice) {
    super(
        where + ": " + what + (advice.isEmpty() ? "" : "\n    " + Message.from(advice).indented()));
    this.code = code;
    this.where = where;
    this.what = what;
    this.remedy = Message.from(advice);
  }

  public BundleException(
      ErrorCode code, String where, String what, CharSequence advice, Throwable cause) {
    this(code, where, what, advice);
    initCause(cause);
  }

  /**
   * A download failed because the server is unreachable or does not serve the file. This is the
   * only kind of failure after which another source may still provide the bundle.
   */
  public static sealed class Unreachable extends BundleException {

    public Unreachable(ErrorCode code, String where, String what, CharSequence advice) {
      super(code, where, what, advice);
    }

    public Unreachable(
        ErrorCode code, String where, String what, CharSequence advice, Throwable cause) {
      super(code, where, what, advice, cause);
    }

    /** The note that {@code subject} is built from source because of this failure. */
    public Message fallback(String subject) {
      return Message.of(
          "Building %s from source, because %s is not available from this machine (%s). The result"
              + " is cached.",
          subject, where(), what().replaceFirst(".*the last error was: ", ""));
    }
  }

  /** The server responded that it does not have the file. */
  public static final class NotFound extends Unreachable {
    public NotFound(ErrorCode code, String where, String what, CharSequence advice) {
      super(code, where, what, advice);
    }
  }

  public String where() {
    return where;
  }

  public String what() {
    return what;
  }

  /** What to do next; may be empty. */
  public Message remedy() {
    return remedy;
  }

  /** The remedy as plain text. */
  public String advice() {
    return remedy.toString();
  }

  @Override
  public ErrorCode code() {
    return code;
  }

  @Override
  public Message report() {
    return Message.report(where + ": " + what, remedy, code);
  }
}
