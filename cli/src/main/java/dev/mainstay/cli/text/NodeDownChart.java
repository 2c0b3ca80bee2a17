package dev.mainstay.cli.text;

import dev.mainstay.features.drill.nodedown.Impact;
import dev.mainstay.features.drill.nodedown.NodeDownReport;
import java.time.Duration;
import java.util.stream.IntStream;

/**
 * Mutable: draws the report of a node-down drill as a self-contained SVG image, with one timeline
 * per row.
 */
public final class NodeDownChart {
  private static final int WIDTH = 880;
  private static final int MARGIN = 24;
  private static final int LEFT = 196;
  private static final int FAULT = 220;
  private static final int RIGHT = 724;
  private static final int TOP = 104;
  private static final int ROW = 32;
  private static final int BAR = 18;

  private final StringBuilder svg = new StringBuilder();
  private final NodeDownReport report;
  private final int bottom;

  private NodeDownChart(NodeDownReport report) {
    this.report = report;
    this.bottom = TOP + ROW * report.rows().size();
  }

  public static String of(NodeDownReport report) {
    return new NodeDownChart(report).draw();
  }

  private String draw() {
    svg.append(
        """
        <svg xmlns="http://www.w3.org/2000/svg" width="%1$s" height="%2$s" viewBox="0 0 %1$s %2$s" role="img">
        <title>%3$s</title>
        <style>
        text {font: 14px system-ui, sans-serif; fill: #1c2330}
        .title {font-size: 19px} .title, .figure {font-weight: 600} .small {font-size: 12px; fill: #596273}
        .end {text-anchor: end} .middle {text-anchor: middle}
        .up {fill: #b5dfc8} .failed {fill: #c62f2f} .moving {fill: #eda73b} .unknown {fill: #eef0f4} .grid {fill: #dde1e8} .fault {fill: #1c2330}
        </style>
        <rect width="%1$s" height="%2$s" rx="8" fill="#fff"/>
        """
            .formatted(WIDTH, bottom + 68, DrillPage.escaped(NodeDownText.title(report))));
    text("title", MARGIN, 36, NodeDownText.title(report));
    text(
        "small",
        MARGIN,
        57,
        NodeDownText.setting(report) + (report.broken().isEmpty() ? "" : " The drill failed."));
    axis();
    for (int i = 0; i < report.rows().size(); i++) {
      row(report.rows().get(i), TOP + ROW * i);
    }
    box("fault", FAULT - 1, TOP - 10, 1, bottom - TOP + 6);
    text("small middle", FAULT, TOP - 16, "network lost");
    text("small end", WIDTH - MARGIN, TOP - 16, "outage");
    legend("up", LEFT, "working");
    legend("failed", LEFT + 100, "some requests fail");
    legend("moving", LEFT + 260, "not yet running on another node");
    return svg.append("</svg>\n").toString();
  }

  private void axis() {
    long seconds = report.measured().toSeconds();
    int step =
        IntStream.of(1, 2, 5, 10, 20, 30).filter(size -> seconds / size < 9).findFirst().orElse(60);
    for (long second = 0; second <= seconds; second += step) {
      int x = x(Duration.ofSeconds(second));
      box("grid", x - 1, TOP - 6, 1, bottom - TOP + 2);
      text("small middle", x, bottom + 12, second + " s");
    }
  }

  private void row(Impact row, int y) {
    boolean hasFigure = row.duration().isPresent();
    text("label", MARGIN, y + 14, NodeDownText.label(row));
    box(hasFigure ? "up" : "unknown", LEFT, y, RIGHT - LEFT, BAR);
    for (Impact.Outage outage : row.outages()) {
      int from = x(outage.from());
      box(
          row.subject().isPod() ? "moving" : "failed",
          from,
          y,
          Math.max(2, x(outage.until()) - from),
          BAR);
    }
    if (!hasFigure) {
      text("small", FAULT + 8, y + 13, row.note());
    }
    text(hasFigure ? "figure end" : "small end", WIDTH - MARGIN, y + 14, NodeDownText.figure(row));
  }

  private void legend(String style, int x, String meaning) {
    box(style, x, bottom + 36, 12, 12);
    text("small", x + 18, bottom + 46, meaning);
  }

  private int x(Duration at) {
    return Math.clamp(
        FAULT + at.toMillis() * (RIGHT - FAULT) / Math.max(1, report.measured().toMillis()),
        FAULT,
        RIGHT);
  }

  private void box(String style, int x, int y, int width, int height) {
    svg.append(
        "<rect class=\"%s\" x=\"%s\" y=\"%s\" width=\"%s\" height=\"%s\"/>\n"
            .formatted(style, x, y, width, height));
  }

  private void text(String style, int x, int y, String content) {
    svg.append(
        "<text class=\"%s\" x=\"%s\" y=\"%s\">%s</text>\n"
            .formatted(style, x, y, DrillPage.escaped(content)));
  }
}
