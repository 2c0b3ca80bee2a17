package dev.mainstay.server.runs;

import dev.mainstay.features.drill.DrillReport;
import dev.mainstay.features.drill.Sample;
import dev.mainstay.operations.json.DrillJson;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The figures of a drill, and what each node measured over time. It is a stored format. */
public record DrillResult(DrillJson summary, List<Series> series) {
  private static final int MAX_POINTS = 240;
  private static final Duration BEFORE = Duration.ofSeconds(2);
  private static final Duration AFTER = Duration.ofSeconds(1);

  /**
   * The requests of one node during the fault on {@code target}. Times are relative to the
   * injection of the fault.
   */
  public record Series(
      String target, String node, long fromMs, long revertedMs, long untilMs, List<Point> points) {}

  /** The requests that finished in one interval, which starts at {@code atMs}. */
  public record Point(long atMs, double slowestMs, int sent, int failed) {}

  static DrillResult of(DrillReport report) {
    return new DrillResult(
        DrillJson.of(report),
        report.rounds().stream()
            .flatMap(round -> round.nodes().stream().map(node -> series(round, node)))
            .toList());
  }

  private static Series series(DrillReport.Round round, DrillReport.NodeReport node) {
    Duration struck = round.moments().struck();
    long from = -BEFORE.toMillis();
    long until = round.moments().end().plus(AFTER).minus(struck).toMillis();
    long interval = Math.max(100, (until - from) / MAX_POINTS);
    Map<Long, Point> points = new TreeMap<>();
    for (Sample sample : node.samples()) {
      long at = sample.at().minus(struck).toMillis();
      if (sample.kind() != Sample.Kind.EVENT && at >= from && at <= until) {
        long start = at - Math.floorMod(at - from, interval);
        points.merge(
            start,
            new Point(
                start,
                Math.round(sample.took().toNanos() / 1e5) / 10.0,
                1,
                sample.isWell() ? 0 : 1),
            (a, b) ->
                new Point(
                    start,
                    Math.max(a.slowestMs(), b.slowestMs()),
                    a.sent() + b.sent(),
                    a.failed() + b.failed()));
      }
    }
    long reverted = round.moments().healed().orElse(round.moments().end()).minus(struck).toMillis();
    return new Series(
        round.target().name().value(),
        node.node().name().value(),
        from,
        reverted,
        until,
        List.copyOf(points.values()));
  }
}
