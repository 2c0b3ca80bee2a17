package dev.mainstay.cli.terminal;

import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Clock;
import java.time.temporal.ChronoUnit;
import java.util.Map;

/** The outside world, which {@code Main} passes to every command. */
public record Session(Terminal terminal, Map<String, String> environment, Clock clock, Path home) {
  /** This session with another standard output and another spelling of suggested commands. */
  public Session with(PrintStream out, SuggestedCommands suggestions) {
    return new Session(
        new Terminal(
            out,
            terminal.err(),
            terminal.in(),
            terminal.interactive(),
            terminal.colour(),
            suggestions),
        environment,
        clock,
        home);
  }

  /** Omits the environment, which may contain secrets. */
  @Override
  public String toString() {
    return "Session";
  }

  /** Who pauses something, for the status. */
  public String userAndTime() {
    return System.getProperty("user.name")
        + " at "
        + clock.instant().truncatedTo(ChronoUnit.SECONDS);
  }
}
