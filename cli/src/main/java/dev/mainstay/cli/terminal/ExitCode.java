package dev.mainstay.cli.terminal;

/** The exit codes that users script against; {@link dev.mainstay.model.Failure} has the others. */
public final class ExitCode {
  public static final int DONE = 0;
  public static final int FAILED = 1;
  public static final int USAGE = 2;
  public static final int UNREACHABLE = 4;
  public static final int CHANGES_PENDING = 10;
  public static final int DEGRADED = 11;
  public static final int DOWN = 12;
  public static final int INTERRUPTED = 130;

  private ExitCode() {}
}
