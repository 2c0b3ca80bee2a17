package dev.mainstay.operations.json;

import dev.mainstay.features.drill.nodedown.Impact;
import dev.mainstay.features.drill.nodedown.NodeDownPlan;
import dev.mainstay.features.drill.nodedown.NodeDownReport;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The output of {@code drill node-down}. Times count from the fault; {@code broken} is empty unless
 * the drill failed.
 */
public record NodeDownJson(
    String cluster,
    String kubernetes,
    String fault,
    String began,
    String target,
    String observer,
    boolean fast,
    long lastsMs,
    @Nullable Long declaredDeadAfterMs,
    @Nullable Long fencedAfterMs,
    List<String> risks,
    List<RowJson> rows,
    String broken,
    @Nullable String code) {
  /**
   * One measurement. Both times are lower bounds if the result is {@code not-recovered}.
   *
   * @param spanMs from the first to the last failed request, including stable periods between them
   */
  public record RowJson(
      String name,
      String result,
      @Nullable Long outageMs,
      @Nullable Long spanMs,
      int sent,
      int failed,
      String note) {}

  public static NodeDownJson of(NodeDownReport report) {
    NodeDownPlan plan = report.plan();
    return new NodeDownJson(
        plan.spec().name().value(),
        plan.spec().kubernetes().tag(),
        NodeDownPlan.FAULT,
        report.began().truncatedTo(ChronoUnit.MILLIS).toString(),
        plan.target().name().value(),
        plan.observer().name().value(),
        plan.failover().isFast(),
        report.measured().toMillis(),
        DrillJson.millis(report.declaredDead()),
        DrillJson.millis(report.fenced()),
        plan.risks(),
        report.rows().stream().map(NodeDownJson::row).toList(),
        DrillJson.text(report.broken()),
        report.broken().isEmpty() ? null : report.broken().getFirst().code().id());
  }

  private static RowJson row(Impact row) {
    return new RowJson(
        row.subject().word(),
        row.finding().word(),
        DrillJson.millis(row.duration()),
        DrillJson.millis(row.span()),
        row.sent(),
        row.failed(),
        row.note());
  }
}
