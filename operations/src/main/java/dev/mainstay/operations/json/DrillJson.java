package dev.mainstay.operations.json;

import dev.mainstay.features.drill.Drill;
import dev.mainstay.features.drill.DrillReport;
import dev.mainstay.features.drill.NodeFigures;
import dev.mainstay.model.Failure;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The output of {@code drill}; {@code broken} is empty unless the drill stopped early. */
public record DrillJson(
    String cluster,
    String kubernetes,
    String fault,
    String began,
    long lastsMs,
    List<RoundJson> rounds,
    String broken,
    @Nullable String code) {
  /** The fault on one target. */
  public record RoundJson(
      String target,
      @Nullable Long recoveryMs,
      List<String> notReady,
      List<NodeJson> nodes,
      @Nullable VirtualIpJson virtualIP,
      String broken) {}

  /** What a client of the virtual IP measured; {@code holder} held the address before the fault. */
  public record VirtualIpJson(
      String address,
      String holder,
      int sent,
      int failed,
      long slowestNewMs,
      long longestSilenceMs) {}

  /** What the client on one node measured. */
  public record NodeJson(
      String name,
      int sent,
      int failed,
      long slowestMs,
      long slowestNewMs,
      long longestSilenceMs,
      long longestWatchSilenceMs,
      int watchesEnded,
      @Nullable Long downAfterMs,
      @Nullable Long upAgainAfterMs) {}

  public static DrillJson of(DrillReport report) {
    Drill drill = report.drill();
    return new DrillJson(
        drill.spec().name().value(),
        drill.spec().kubernetes().tag(),
        drill.word(),
        report.began().truncatedTo(ChronoUnit.MILLIS).toString(),
        drill.lasts().toMillis(),
        report.rounds().stream().map(DrillJson::round).toList(),
        text(report.broken()),
        report.broken().isEmpty() ? null : report.broken().getFirst().code().id());
  }

  private static RoundJson round(DrillReport.Round round) {
    return new RoundJson(
        round.target().name().value(),
        millis(round.recovery()),
        round.notReady().stream().sorted().toList(),
        round.nodes().stream().map(DrillJson::node).toList(),
        round.virtualIp().map(DrillJson::virtualIp).orElse(null),
        text(round.broken()));
  }

  private static VirtualIpJson virtualIp(DrillReport.VirtualIpReport report) {
    NodeFigures figures = report.figures();
    return new VirtualIpJson(
        report.address().value(),
        report.holder(),
        figures.sent(),
        figures.failed(),
        figures.slowestNew().toMillis(),
        figures.silence().toMillis());
  }

  private static NodeJson node(DrillReport.NodeReport node) {
    NodeFigures figures = node.figures();
    return new NodeJson(
        node.node().name().value(),
        figures.sent(),
        figures.failed(),
        figures.slowest().toMillis(),
        figures.slowestNew().toMillis(),
        figures.silence().toMillis(),
        figures.watchSilence().toMillis(),
        figures.watchesEnded(),
        millis(figures.down()),
        millis(figures.back()));
  }

  static @Nullable Long millis(Optional<Duration> duration) {
    return duration.map(Duration::toMillis).orElse(null);
  }

  static String text(List<Failure> failures) {
    return failures.stream().map(Failure::text).collect(Collectors.joining("\n"));
  }
}
