package dev.mainstay.ssh;

import java.time.Duration;
import java.util.List;

/**
 * A script that bash runs as root on one host.
 *
 * @param script the text of the script, which receives its arguments as {@code $1} and following;
 *     it contains no secrets and no user input
 * @param arguments unquoted, because the transport quotes them
 * @param stdin carries all secret or large input
 * @param deadline the timeout for the whole command
 */
public record RemoteCommand(String script, List<String> arguments, Stdin stdin, Duration deadline) {
  private static final Duration SHORT = Duration.ofSeconds(30);

  public RemoteCommand {
    arguments = List.copyOf(arguments);
  }

  /** A command with no input that is done within 30 seconds. */
  public static RemoteCommand of(String script, String... arguments) {
    return new RemoteCommand(script, List.of(arguments), Stdin.EMPTY, SHORT);
  }

  public RemoteCommand withStdin(Stdin input) {
    return new RemoteCommand(script, arguments, input, deadline);
  }

  public RemoteCommand within(Duration limit) {
    return new RemoteCommand(script, arguments, stdin, limit);
  }
}
