package dev.mainstay.cli.text;

import dev.mainstay.features.drill.DrillReport;
import dev.mainstay.features.drill.DrillReport.NodeReport;
import dev.mainstay.features.drill.DrillReport.Round;
import dev.mainstay.features.drill.NodeFigures.Moments;
import dev.mainstay.features.drill.Sample;
import java.time.Duration;
import java.util.Formatter;
import java.util.List;
import java.util.Locale;

/** Mutable: the report of a drill as a self-contained HTML page. */
public final class DrillPage {
  private static final int WIDTH = 900;
  private static final int HEIGHT = 120;
  private static final int LEFT = 60;
  private static final int BOTTOM = 18;
  private static final double LEAST_MILLIS = 1;
  private static final double MOST_MILLIS = 10_000;
  private static final Duration BEFORE = Duration.ofSeconds(2);
  private static final Duration AFTER = Duration.ofSeconds(1);

  private final StringBuilder page = new StringBuilder();

  /** Appends to the page, with a decimal point in every locale. */
  private final Formatter svg = new Formatter(page, Locale.ROOT);

  private DrillPage() {}

  public static String of(DrillReport report) {
    return new DrillPage().write(report);
  }

  private String write(DrillReport report) {
    page.append(
        """
        <!doctype html>
        <html lang="en">
        <head>
        <meta charset="utf-8">
        <meta name="viewport" content="width=device-width">
        <title>TITLE</title>
        <style>
        body {font: 15px/1.5 system-ui, sans-serif; max-width: 960px; margin: 2em auto; padding: 0 1em; color: #1c2330; background: #fff}
        table {border-collapse: collapse; margin: 1em 0; font-variant-numeric: tabular-nums}
        th, td {padding: .25em .6em; border-bottom: 1px solid #d8dde6; text-align: right; vertical-align: bottom}
        th {font-weight: 600; font-size: 13px}
        td {white-space: nowrap}
        th:first-child, td:first-child {text-align: left}
        figure {margin: 1em 0}
        figcaption {font-size: 13px; color: #566}
        svg {width: 100%; height: auto; display: block}
        .fault {fill: #f6e3c5}
        .axis {stroke: #c3cad6; stroke-width: 1}
        .kept {fill: #2b66b1}
        .new {fill: #4a9c6d}
        .event {fill: #9aa3b2}
        .bad {stroke: #c22; stroke-width: 1.6}
        text {font: 11px system-ui, sans-serif; fill: #566}
        </style>
        </head>
        <body>
        """
            .replace("TITLE", escaped(DrillText.title(report))));
    page.append("<h1>").append(escaped(DrillText.title(report))).append("</h1>\n");
    page.append("<p><strong>").append(escaped(DrillText.verdict(report))).append("</strong></p>\n");
    page.append("<p>").append(escaped(DrillText.summary(report))).append("</p>\n");
    page.append(
        "<p>The charts show response times over the course of the drill. Blue dots are requests on"
            + " a persistent connection, green dots are requests on a new connection, and gray dots"
            + " are watch events. A red cross is a failed request or a closed watch. The shaded"
            + " area is the duration of the fault.</p>\n");
    for (Round round : report.rounds()) {
      page.append("<h2>").append(escaped(round.target().name().value())).append("</h2>\n");
      table(round);
      page.append("<p>").append(escaped(DrillText.remark(round))).append("</p>\n");
      round.nodes().forEach(node -> chart(node, round));
    }
    if (!report.broken().isEmpty()) {
      page.append("<p><strong>The drill stopped early:</strong> ")
          .append(escaped(DrillText.reasons(report.broken())))
          .append("</p>\n");
    }
    return page.append("</body>\n</html>\n").toString();
  }

  private void table(Round round) {
    page.append("<table>\n<tr>");
    DrillText.COLUMNS.forEach(column -> page.append("<th>").append(column).append("</th>"));
    page.append("</tr>\n");
    for (NodeReport node : round.nodes()) {
      page.append("<tr>");
      DrillText.cells(node)
          .forEach(cell -> page.append("<td>").append(escaped(cell)).append("</td>"));
      page.append("</tr>\n");
    }
    page.append("</table>\n");
  }

  private void chart(NodeReport node, Round round) {
    Moments moments = round.moments();
    Duration from = moments.struck().minus(BEFORE);
    Duration until = moments.end().plus(AFTER);
    double scale = (WIDTH - LEFT) / (double) Math.max(1, until.minus(from).toMillis());
    page.append(
        "<figure>\n<svg viewBox=\"0 0 %d %d\" role=\"img\">\n".formatted(WIDTH, HEIGHT + BOTTOM));
    double struck = x(moments.struck(), from, scale);
    double width = Math.max(2, x(moments.healed().orElse(moments.end()), from, scale) - struck);
    svg.format(
        "<rect class=\"fault\" x=\"%.1f\" y=\"0\" width=\"%.1f\" height=\"%d\"/>\n",
        struck, width, HEIGHT);
    for (int millis : List.of(1, 10, 100, 1000, 10_000)) {
      double y = y(millis);
      svg.format(
          "<line class=\"axis\" x1=\"%d\" y1=\"%.1f\" x2=\"%d\" y2=\"%.1f\"/>\n",
          LEFT, y, WIDTH, y);
      svg.format(
          "<text x=\"%d\" y=\"%.1f\" text-anchor=\"end\">%s</text>\n",
          LEFT - 6, Math.max(10, y + 4), millis < 1000 ? millis + " ms" : millis / 1000 + " s");
    }
    label(struck, "fault");
    if (!DrillText.isOverAtOnce(round)) {
      moments.healed().ifPresent(healed -> label(x(healed, from, scale), "reverted"));
    }
    label(x(moments.end(), from, scale), round.recovery().isPresent() ? "healthy" : "end");
    for (Sample sample : node.samples()) {
      if (sample.at().compareTo(from) >= 0 && sample.at().compareTo(until) <= 0) {
        mark(sample, x(sample.at(), from, scale));
      }
    }
    page.append("</svg>\n<figcaption>")
        .append(escaped("seen from " + node.node().name()))
        .append("</figcaption>\n</figure>\n");
  }

  private void mark(Sample sample, double x) {
    double y = y(sample.took().toNanos() / 1e6);
    if (sample.isWell()) {
      svg.format(
          "<circle class=\"%s\" cx=\"%.1f\" cy=\"%.1f\" r=\"1.6\"/>\n",
          sample.kind().name().toLowerCase(Locale.ROOT), x, y);
    } else {
      svg.format(
          "<path class=\"bad\" d=\"M%.1f %.1fl6 6m0 -6l-6 6\"><title>%s</title></path>\n",
          x - 3, y - 3, escaped(sample.failure()));
    }
  }

  private void label(double x, String word) {
    svg.format(
        "<text x=\"%.1f\" y=\"%d\" text-anchor=\"middle\">%s</text>\n",
        Math.min(x, WIDTH - 16), HEIGHT + 13, word);
  }

  private static double x(Duration at, Duration from, double scale) {
    return LEFT + at.minus(from).toMillis() * scale;
  }

  /** On a scale on which each line is ten times the one below. */
  private static double y(double millis) {
    double bounded = Math.clamp(millis, LEAST_MILLIS, MOST_MILLIS);
    double share = Math.log10(bounded / LEAST_MILLIS) / Math.log10(MOST_MILLIS / LEAST_MILLIS);
    return HEIGHT - 4 - share * (HEIGHT - 8);
  }

  static String escaped(String text) {
    return text.replace("&", "&amp;")
        .replace("<", "&lt;")
        .replace(">", "&gt;")
        .replace("\"", "&quot;");
  }
}
