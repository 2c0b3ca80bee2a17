package dev.mainstay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cli.terminal.ExitCode;
import dev.mainstay.cli.terminal.Session;
import dev.mainstay.cli.terminal.Terminal;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.util.AbstractMap;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CrashLogTest {
  @TempDir Path home = Path.of("");

  /** An environment that throws when a command reads it, which no command expects. */
  private static Map<String, String> broken(boolean withError) {
    return new AbstractMap<>() {
      @Override
      public String getOrDefault(Object key, String fallback) {
        return key.equals("XDG_STATE_HOME") ? fallback : super.getOrDefault(key, fallback);
      }

      @Override
      public Set<Entry<String, String>> entrySet() {
        if (withError) {
          throw new StackOverflowError("first line\nsecond line");
        }
        throw new IllegalStateException("first line\nsecond line");
      }
    };
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anUnexpectedExceptionIsOneLineAndALog(boolean withError) {
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    PrintStream stream = new PrintStream(printed, true, StandardCharsets.UTF_8);
    Terminal terminal =
        new Terminal(stream, stream, new BufferedReader(new StringReader("")), false, false);

    int code =
        Main.run(
            new Session(terminal, broken(withError), Clock.systemUTC(), home), "bundle", "list");

    String line = printed.toString(StandardCharsets.UTF_8).strip();
    assertThat(code).isEqualTo(ExitCode.FAILED);
    assertThat(line).hasLineCount(1).contains("first line");
    Path log = Path.of(line.substring(line.lastIndexOf(' ') + 1));
    assertThat(log).startsWith(home.resolve(".local/state/mainstay"));
    assertThat(log).content().contains("second line", "at dev.mainstay.cli.Main.run");
  }
}
