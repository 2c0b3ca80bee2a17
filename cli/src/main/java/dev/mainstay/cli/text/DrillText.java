package dev.mainstay.cli.text;

import dev.mainstay.features.drill.DrillReport;
import dev.mainstay.features.drill.DrillReport.NodeReport;
import dev.mainstay.features.drill.DrillReport.Round;
import dev.mainstay.features.drill.NodeFigures;
import dev.mainstay.model.Failure;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** The report of a drill as Markdown. */
public final class DrillText {
  static final List<String> COLUMNS =
      List.of(
          "node",
          "requests",
          "failed",
          "slowest",
          "slowest new connection",
          "longest gap",
          "longest gap in the watch",
          "watches closed",
          "marked down after",
          "marked up after");

  /** Controllers, kubelets and people wait so long without a word. */
  private static final Duration UNNOTICED = Duration.ofSeconds(10);

  private DrillText() {}

  /** A heading for the whole. */
  static String title(DrillReport report) {
    return "Drill %s on cluster %s".formatted(report.drill().word(), report.drill().spec().name());
  }

  /** What people want to know first: whether the cluster went on. */
  static String verdict(DrillReport report) {
    List<NodeReport> nodes =
        report.rounds().stream().flatMap(round -> round.nodes().stream()).toList();
    if (!report.broken().isEmpty() || nodes.isEmpty()) {
      return "The drill stopped early. The reason is at the end of this report.";
    }
    NodeReport slowest =
        Collections.max(nodes, Comparator.comparing(node -> node.figures().silence()));
    Duration silence = slowest.figures().silence();
    return "%s: %d of %d requests failed, and the longest gap between API responses was %s (measured on %s)."
        .formatted(
            silence.compareTo(UNNOTICED) < 0
                ? "The cluster stayed available"
                : "The outage was noticeable",
            nodes.stream().mapToLong(node -> node.figures().failed()).sum(),
            nodes.stream().mapToLong(node -> node.figures().sent()).sum(),
            seconds(silence),
            slowest.node().name());
  }

  /** What was done, in sentences. */
  static String summary(DrillReport report) {
    return ("%s, Kubernetes %s, %s and %s. The fault: %s%s. A client on each node used that node's"
            + " local proxy, from one second before the fault until the cluster was healthy"
            + " again. Each client sent a request every 100 ms on a persistent connection and"
            + " every 250 ms on a new connection. It also watched an object that changes every"
            + " 200 ms. Times include the latency from the control machine to the node.")
        .formatted(
            report.began().truncatedTo(ChronoUnit.SECONDS),
            report.drill().spec().kubernetes().tag(),
            Counts.of(report.drill().spec().masters().size(), "master"),
            Counts.of(report.drill().spec().workers().size(), "worker"),
            report.drill().fault().meaning(),
            !report.drill().fault().lasts()
                ? ""
                : ", for " + report.drill().lasts().toSeconds() + " s");
  }

  /** What else is to be said of a round. */
  static String remark(Round round) {
    return "Nodes other than %2$s that became NotReady: %1$s. %3$s"
            .formatted(
                round.notReady().isEmpty()
                    ? "none"
                    : round.notReady().stream().sorted().collect(Collectors.joining(", ")),
                round.target().name(),
                round
                    .recovery()
                    .map(recovery ->
                        "The cluster was healthy %s after %s."
                            .formatted(
                                seconds(recovery),
                                isOverAtOnce(round) ? "the fault" : "the fault was reverted"))
                    .orElse("The cluster was not observed to be healthy again."))
        + round.virtualIp().map(DrillText::remark).orElse("");
  }

  private static String remark(DrillReport.VirtualIpReport virtual) {
    return " Through the virtual IP %s, which %s held before the fault, %d of %d requests failed, and the longest gap between responses was %s."
        .formatted(
            virtual.address(),
            virtual.holder(),
            virtual.figures().failed(),
            virtual.figures().sent(),
            seconds(virtual.figures().silence()));
  }

  /** Whether what struck was over the moment that it was there. */
  static boolean isOverAtOnce(Round round) {
    return round.moments().healed().equals(Optional.of(round.moments().struck()));
  }

  /** Why the drill, or a turn of it, ended before its end; on several lines where there is more. */
  static String reasons(List<Failure> broken) {
    return broken.stream().map(Failure::text).collect(Collectors.joining("\n"));
  }

  /** The cells of one node's row, in the order of {@link #COLUMNS}. */
  static List<String> cells(NodeReport node) {
    NodeFigures figures = node.figures();
    return List.of(
        node.node().name().value(),
        String.valueOf(figures.sent()),
        String.valueOf(figures.failed()),
        millis(figures.slowest()),
        millis(figures.slowestNew()),
        millis(figures.silence()),
        millis(figures.watchSilence()),
        String.valueOf(figures.watchesEnded()),
        figures.down().map(DrillText::millis).orElse("-"),
        figures.back().map(DrillText::millis).orElse("-"));
  }

  public static String markdown(DrillReport report) {
    StringBuilder text = new StringBuilder();
    text.append("# ").append(title(report)).append("\n\n");
    text.append("**").append(verdict(report)).append("**\n\n");
    text.append(summary(report)).append('\n');
    for (Round round : report.rounds()) {
      text.append("\n## ").append(round.target().name()).append("\n\n");
      text.append("| ").append(String.join(" | ", COLUMNS)).append(" |\n");
      text.append("|---").append("|---:".repeat(COLUMNS.size() - 1)).append("|\n");
      round
          .nodes()
          .forEach(
              node -> text.append("| ").append(String.join(" | ", cells(node))).append(" |\n"));
      text.append('\n').append(remark(round)).append('\n');
    }
    if (!report.broken().isEmpty()) {
      text.append("\nThe drill stopped early: ").append(reasons(report.broken())).append('\n');
    }
    return text.toString();
  }

  static String millis(Duration duration) {
    return duration.toMillis() + " ms";
  }

  public static String seconds(Duration duration) {
    return String.format(Locale.ROOT, "%.1f s", duration.toMillis() / 1000.0);
  }
}
