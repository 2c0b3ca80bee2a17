package dev.mainstay.model;

import java.util.List;
import java.util.Optional;

/**
 * Work that could not be done. The message says where, what was tried and what the result was. The
 * advice says what to do next. Each subclass has one documented exit code.
 */
public sealed class Failure extends RuntimeException implements Reportable {
  private final ErrorCode code;
  private final String host;
  private final Message what;
  private final Message remedy;
  private final int exitCode;
  private final boolean retryable;
  private final List<Problem> problems;

  private Failure(
      ErrorCode code,
      String host,
      CharSequence what,
      CharSequence advice,
      int exitCode,
      boolean retryable,
      List<Problem> problems) {
    super(host.isEmpty() ? what.toString() : host + ": " + what);
    this.code = code;
    this.host = host;
    this.what = Message.from(what);
    this.remedy = Message.from(advice);
    this.exitCode = exitCode;
    this.retryable = retryable;
    this.problems = List.copyOf(problems);
  }

  /** Throws {@code failure} if there is one. */
  public static void throwIfPresent(Optional<? extends Failure> failure) {
    if (failure.isPresent()) {
      throw failure.get();
    }
  }

  @Override
  public ErrorCode code() {
    return code;
  }

  /** The host that the message starts with; empty unless the failure concerns exactly one. */
  public String host() {
    return host;
  }

  /** What happened, without the host. */
  public String what() {
    return what.toString();
  }

  /** What to do next; may be empty. */
  public Message remedy() {
    return remedy;
  }

  /** The remedy as plain text. */
  public String advice() {
    return remedy.toString();
  }

  public int exitCode() {
    return exitCode;
  }

  /** Whether the same attempt may succeed if it is repeated with nothing changed. */
  public boolean isRetryable() {
    return retryable;
  }

  /** Whether the machine that responded proved not to be the expected one. */
  public boolean isOtherMachine() {
    return false;
  }

  /** The problems that this failure reports together; empty if it is a single failure. */
  public List<Problem> problems() {
    return problems;
  }

  /** This failure as an error that is listed among other problems. */
  public Problem asProblem() {
    return Problem.error(code, host, what(), remedy);
  }

  @Override
  public Message report() {
    return Message.report(Message.join(": ", List.of(host, what)), remedy, code);
  }

  /** The {@link #report()} as plain text. */
  public String text() {
    return report().toString();
  }

  /** An attempt did not succeed; exit code 1. */
  public static final class Failed extends Failure {
    public Failed(ErrorCode code, CharSequence message, CharSequence advice) {
      this(code, "", message, advice);
    }

    /** A failure on one host. */
    public Failed(ErrorCode code, String host, CharSequence what, CharSequence advice) {
      this(code, host, what, advice, false);
    }

    private Failed(
        ErrorCode code, String host, CharSequence what, CharSequence advice, boolean retryable) {
      super(code, host, what, advice, 1, retryable, List.of());
    }

    /** The same failure of an attempt that has changed nothing, so it is safe to repeat. */
    public Failed asRetryable() {
      return new Failed(code(), host(), super.what, remedy(), true);
    }
  }

  /** The command line is invalid; exit code 2. */
  public static final class Usage extends Failure {
    public Usage(ErrorCode code, CharSequence message, CharSequence advice) {
      super(code, "", message, advice, 2, false, List.of());
    }
  }

  /** The cluster file has errors; exit code 3. */
  public static final class InvalidFile extends Failure {

    public InvalidFile(ErrorCode code, CharSequence message, CharSequence advice) {
      this(code, message, advice, List.of());
    }

    /** A failure whose message lists {@code problems}. */
    public InvalidFile(
        ErrorCode code, CharSequence message, CharSequence advice, List<Problem> problems) {
      super(code, "", message, advice, 3, false, problems);
    }
  }

  /** A host is unreachable, rejects the login, or is not the expected machine; exit code 4. */
  public static final class Unreachable extends Failure {
    private final boolean isOtherMachine;

    public Unreachable(
        ErrorCode code, CharSequence message, CharSequence advice, boolean retryable) {
      this(code, "", message, advice, retryable, false);
    }

    /** A failure of one host. */
    public Unreachable(
        ErrorCode code, String host, CharSequence what, CharSequence advice, boolean retryable) {
      this(code, host, what, advice, retryable, false);
    }

    private Unreachable(
        ErrorCode code,
        String host,
        CharSequence what,
        CharSequence advice,
        boolean retryable,
        boolean isOtherMachine) {
      super(code, host, what, advice, 4, retryable, List.of());
      this.isOtherMachine = isOtherMachine;
    }

    /** A machine whose host key proves that it is not the expected one. */
    public static Unreachable provenOther(
        ErrorCode code, String host, CharSequence what, CharSequence advice) {
      return new Unreachable(code, host, what, advice, false, true);
    }

    @Override
    public boolean isOtherMachine() {
      return isOtherMachine;
    }
  }

  /** A host does not meet the requirements of a node; exit code 5. */
  public static final class PreflightFailed extends Failure {

    public PreflightFailed(ErrorCode code, CharSequence message, CharSequence advice) {
      this(code, message, advice, List.of());
    }

    /** A failure whose message lists {@code problems}. */
    public PreflightFailed(
        ErrorCode code, CharSequence message, CharSequence advice, List<Problem> problems) {
      super(code, "", message, advice, 5, false, problems);
    }
  }

  /** Refused because quorum or data would be lost; exit code 6. */
  public static final class Refused extends Failure {

    /** A refusal for several reasons. */
    public Refused(
        ErrorCode code, CharSequence message, CharSequence advice, List<Problem> problems) {
      super(code, "", message, advice, 6, false, problems);
    }

    public Refused(ErrorCode code, CharSequence message, CharSequence advice) {
      this(code, "", message, advice);
    }

    /** A refusal on one host. */
    public Refused(ErrorCode code, String host, CharSequence what, CharSequence advice) {
      super(code, host, what, advice, 6, false, List.of());
    }
  }

  /** Another run holds the cluster lock; exit code 7. */
  public static final class Locked extends Failure {
    public Locked(ErrorCode code, CharSequence message, CharSequence advice) {
      super(code, "", message, advice, 7, true, List.of());
    }
  }
}
