package dev.mainstay.cli;

import dev.mainstay.cli.terminal.Session;
import dev.mainstay.cli.terminal.Terminal;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/** Runs commands in the test process, which avoids the start-up time of a JVM. */
public final class SameProcess {
  private SameProcess() {}

  /** What a command came to. */
  public record Ended(int exit, String out, String err) {}

  /**
   * Runs a command that nobody can ask anything.
   *
   * @param environment in addition to that of this process
   */
  public static Ended run(Map<String, String> environment, String... arguments) {
    return run(environment, new BufferedReader(Reader.nullReader()), false, arguments);
  }

  /** Runs a command as on a terminal. It calls {@code answers} whenever it waits for an answer. */
  public static Ended answering(Supplier<String> answers, String... arguments) {
    BufferedReader keyboard =
        new BufferedReader(Reader.nullReader()) {
          @Override
          public String readLine() {
            return answers.get();
          }
        };
    return run(Map.of(), keyboard, true, arguments);
  }

  private static Ended run(
      Map<String, String> environment,
      BufferedReader in,
      boolean interactive,
      String... arguments) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Map<String, String> all = new HashMap<>(System.getenv());
    all.putAll(environment);
    Terminal terminal =
        new Terminal(
            new PrintStream(out, true, StandardCharsets.UTF_8),
            new PrintStream(err, true, StandardCharsets.UTF_8),
            in,
            interactive,
            false);
    Session session =
        new Session(
            terminal, Map.copyOf(all), Clock.systemUTC(), Path.of(System.getProperty("user.home")));
    int exit = Main.run(session, arguments);
    return new Ended(
        exit, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
  }
}
