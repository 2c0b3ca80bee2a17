package dev.mainstay.model;

/**
 * Something in the cluster file, on a host or in the cluster that the user can correct. Problems
 * are collected and shown together.
 *
 * @param where {@code cluster.yaml:7:13} or {@code m2 (10.77.0.12)}
 * @param what what is wrong; for a file, it starts with the path of the key
 * @param remedy what to do; empty if {@code what} already says so
 */
@SuppressWarnings("InlineMeSuggester") // callers of the deprecated members must choose a code
public record Problem(Severity severity, ErrorCode code, String where, String what, Message remedy)
    implements Reportable {
  /** Whether the problem stops the work. */
  public enum Severity implements Worded {
    ERROR,
    WARNING
  }

  public static Problem error(ErrorCode code, String where, String what, CharSequence advice) {
    return new Problem(Severity.ERROR, code, where, what, Message.from(advice));
  }

  public static Problem warning(ErrorCode code, String where, String what, CharSequence advice) {
    return new Problem(Severity.WARNING, code, where, what, Message.from(advice));
  }

  /** The remedy as plain text. */
  public String advice() {
    return remedy.toString();
  }

  public boolean isError() {
    return severity == Severity.ERROR;
  }

  /** The same problem in a context where it does not stop the work. */
  public Problem asWarning() {
    return warning(code, where, what, remedy);
  }

  @Override
  public Message report() {
    return Message.report(where + "  " + (isError() ? "" : "warning: ") + what, remedy, code);
  }

  @Override
  public String toString() {
    return report().toString();
  }
}
