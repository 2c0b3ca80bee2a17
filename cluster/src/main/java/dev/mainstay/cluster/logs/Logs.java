package dev.mainstay.cluster.logs;

import dev.mainstay.model.Failure;
import java.util.Comparator;
import java.util.List;

/**
 * The result of reading logs.
 *
 * @param lines oldest first
 * @param isTruncated whether older lines in the requested period were left out
 * @param failures the nodes and logs that could not be read
 */
public record Logs(List<LogLine> lines, boolean isTruncated, List<Failure> failures) {
  public Logs {
    lines = List.copyOf(lines);
    failures = List.copyOf(failures);
  }

  /** Merges {@code parts} by time, and keeps the newest {@code limit} lines. */
  static Logs merge(List<Logs> parts, int limit) {
    List<LogLine> all =
        parts.stream()
            .flatMap(part -> part.lines.stream())
            .sorted(Comparator.comparing(LogLine::at))
            .toList();
    return new Logs(
        all.subList(Math.max(0, all.size() - limit), all.size()),
        all.size() > limit || parts.stream().anyMatch(Logs::isTruncated),
        parts.stream().flatMap(part -> part.failures.stream()).toList());
  }
}
