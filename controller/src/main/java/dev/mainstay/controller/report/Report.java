package dev.mainstay.controller.report;

import java.util.List;
import java.util.Map;

/**
 * The state of one controller. Times are relative to the moment of the report.
 *
 * @param secondsSinceSuccess since it last saw both the probes and the Leases, or since its start
 * @param verdicts how often it has cast the deciding vote
 * @param nodes those that are missing or have a verdict, by their short names
 */
public record Report(
    long secondsSinceSuccess,
    long verdicts,
    List<Failure> failures,
    Map<Work, Long> errors,
    Map<String, NodeReport> nodes) {
  /** Work that has been failing for {@code seconds}. {@code node} may be empty. */
  public record Failure(Work work, String node, long seconds, String message) {}

  public Report {
    failures = List.copyOf(failures);
    errors = Map.copyOf(errors);
    nodes = Map.copyOf(nodes);
  }
}
