package dev.mainstay.server.pages;

import dev.mainstay.server.runs.Progress.RunStep;
import dev.mainstay.server.runs.Progress.StepState;
import dev.mainstay.server.runs.RunState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The steps of a run as one row of bars for each node. */
public record Timeline(List<Lane> lanes, Duration span, long finished, int total) {
  /**
   * The row of one node.
   *
   * @param current the step that is running or has failed, or else the last one that started
   * @param state the label of that step
   */
  public record Lane(
      String node, List<Bar> bars, RunStep current, String state, long finished, int total) {}

  /** {@code x} and {@code width} are percentages of the span. */
  public record Bar(RunStep step, String x, String width, Duration elapsed) {}

  static Timeline of(List<RunStep> steps, RunState run, Instant now) {
    Instant start =
        steps.stream()
            .flatMap(step -> step.startedAt().stream())
            .min(Comparator.naturalOrder())
            .orElse(now);
    Duration span = Duration.ofMillis(Math.max(1000, Duration.between(start, now).toMillis()));
    Map<String, List<RunStep>> byNode =
        steps.stream()
            .collect(Collectors.groupingBy(RunStep::node, LinkedHashMap::new, Collectors.toList()));
    List<Lane> lanes = new ArrayList<>();
    byNode.forEach((node, own) -> {
      List<RunStep> started =
          own.stream()
              .filter(step -> step.startedAt().isPresent())
              .sorted(Comparator.comparing(step -> step.startedAt().orElseThrow()))
              .toList();
      RunStep current =
          started.stream()
              .filter(step -> step.state() == StepState.RUNNING || step.state() == StepState.FAILED)
              .findFirst()
              .orElse(started.isEmpty() ? own.getFirst() : started.getLast());
      lanes.add(
          new Lane(
              node.isEmpty() ? "cluster" : node,
              started.stream().map(step -> bar(step, start, now, span)).toList(),
              current,
              // The resumed run has found nothing left to do for an interrupted last step.
              current.state() == StepState.INTERRUPTED && run == RunState.SUCCEEDED
                  ? "Done"
                  : Show.label(current.state()),
              finished(own),
              own.size()));
    });
    return new Timeline(lanes, span, finished(steps), steps.size());
  }

  private static long finished(List<RunStep> steps) {
    return steps.stream()
        .filter(step -> step.finishedAt().isPresent() && step.state() != StepState.SKIPPED)
        .count();
  }

  private static Bar bar(RunStep step, Instant start, Instant now, Duration span) {
    Instant from = step.startedAt().orElseThrow();
    Duration elapsed = Duration.between(from, step.finishedAt().orElse(now));
    double width = Math.max(0.006, (double) elapsed.toMillis() / span.toMillis());
    double x =
        Math.min(1 - width, (double) Duration.between(start, from).toMillis() / span.toMillis());
    return new Bar(step, Show.percent(x), Show.percent(width), elapsed);
  }
}
