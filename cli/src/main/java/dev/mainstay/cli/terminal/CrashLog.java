package dev.mainstay.cli.terminal;

import dev.mainstay.model.GeneralError;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Keeps the stack trace of an unexpected exception in a file, and off the user's terminal. */
public final class CrashLog {
  private static final int LONGEST_SUMMARY = 200;

  private CrashLog() {}

  /** Writes the log and returns the one line that the user sees. */
  public static String report(Session session, Throwable bug) {
    String summary = bug.toString().lines().findFirst().orElse("");
    String line =
        "Mainstay failed unexpectedly ("
            + summary.substring(0, Math.min(summary.length(), LONGEST_SUMMARY))
            + ") ["
            + GeneralError.INTERNAL_ERROR.id()
            + "]. ";
    StringWriter trace = new StringWriter();
    bug.printStackTrace(new PrintWriter(trace));
    String state = session.environment().getOrDefault("XDG_STATE_HOME", "");
    Path own =
        (state.isBlank() ? session.home().resolve(".local/state") : Path.of(state))
            .resolve("mainstay");
    for (Path directory : List.of(own, Path.of(System.getProperty("java.io.tmpdir")))) {
      try {
        // only its owner can read a temporary file
        Path log =
            Files.createTempFile(Files.createDirectories(directory), "mainstay-crash-", ".log");
        Files.writeString(
            log, "%s%n%s%n%s".formatted(Version.text(), session.clock().instant(), trace));
        return line + "Please report this bug and attach the log: " + log;
      } catch (IOException unwritable) {
        // the next directory may be writable
      }
    }
    return line + "No log could be written. Please report this bug.";
  }
}
