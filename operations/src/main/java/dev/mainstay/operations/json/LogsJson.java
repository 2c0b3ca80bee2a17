package dev.mainstay.operations.json;

import dev.mainstay.cluster.logs.Logs;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;

/**
 * The output of {@code logs}. With {@code --follow}, each {@link Line} is a document of its own.
 */
public record LogsJson(List<Line> lines, boolean truncated, List<ProblemJson> problems) {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSSSS'Z'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  /** One line of a log. */
  public record Line(String at, String node, String component, String text) {
    @Override
    public String toString() {
      return String.join(" ", at, node, component, text);
    }
  }

  public static LogsJson of(Logs logs) {
    return new LogsJson(
        logs.lines().stream()
            .map(line ->
                new Line(
                    TIME.format(line.at()),
                    line.node().value(),
                    line.component().word(),
                    line.text()))
            .toList(),
        logs.isTruncated(),
        ProblemJson.of(List.of(), logs.failures()));
  }
}
