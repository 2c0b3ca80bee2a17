package dev.mainstay.server.pages;

import dev.mainstay.server.runs.DrillResult;
import java.util.List;
import java.util.stream.Stream;

/**
 * The coordinates of one node's chart. Times are percentages of the width, so the chart fits any
 * screen.
 */
public record DrillChart(DrillResult.Series series) {
  /** The height of the latency axis, in pixels. The bars of the errors are below it. */
  public static final int HEIGHT = 100;

  /** The latencies that have a grid line, in milliseconds. */
  public static final List<Long> GRID = List.of(1L, 10L, 100L, 1000L, 10_000L);

  public String x(long atMs) {
    return Show.percent(share(atMs));
  }

  public String faultWidth() {
    return Show.percent(Math.max(0.004, share(series.revertedMs()) - share(0)));
  }

  private double share(long atMs) {
    return (double) (atMs - series.fromMs()) / Math.max(1, series.untilMs() - series.fromMs());
  }

  /** On a logarithmic axis from 1 ms to 10 s. */
  public static long y(double millis) {
    return Math.round(HEIGHT - 4 - Math.log10(Math.clamp(millis, 1, 10_000)) / 4 * (HEIGHT - 12));
  }

  /** About five times for the horizontal axis, in milliseconds after the fault. */
  public List<Long> ticks() {
    long step =
        Stream.of(1, 2, 5, 10, 20, 30, 60, 120)
            .map(seconds -> seconds * 1000L)
            .filter(one -> series.untilMs() / one <= 5)
            .findFirst()
            .orElse(300_000L);
    return Stream.iterate(0L, at -> at < series.untilMs() * 0.96, at -> at + step).toList();
  }

  /** The chart in words. */
  public String description() {
    List<DrillResult.Point> points = series.points();
    return "%s of %s failed. The slowest took %s."
        .formatted(
            points.stream().mapToInt(DrillResult.Point::failed).sum(),
            Show.count(points.stream().mapToInt(DrillResult.Point::sent).sum(), "request"),
            Show.millis(
                Math.round(
                    points.stream().mapToDouble(DrillResult.Point::slowestMs).max().orElse(0))));
  }
}
