package dev.mainstay.controller.report;

import dev.mainstay.controller.host.Settings;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Formats a report for Prometheus. */
public final class Metrics {
  private final StringBuilder text = new StringBuilder();
  private final String labels;

  private Metrics(Settings settings) {
    this.labels = "cluster=\"" + settings.cluster() + "\",node=\"" + settings.node() + "\"";
  }

  public static String of(Settings settings, Report report, Instant now) {
    Metrics metrics = new Metrics(settings);
    Map<String, Long> states = new TreeMap<>();
    Map<String, Long> withheld = new TreeMap<>();
    report
        .nodes()
        .forEach((name, node) -> {
          NodeReport.Progress progress = node.progress();
          if (!progress.state().isEmpty()) {
            states.put(label("target", name) + label("state", progress.state()), 1L);
          }
          if (progress.fencing().isWithheld()) {
            withheld.put(label("target", name) + label("reason", word(progress.fencing())), 1L);
          }
        });
    Map<String, Long> errors = new TreeMap<>();
    for (Work work : Work.values()) {
      errors.put(label("kind", word(work)), report.errors().getOrDefault(work, 0L));
    }
    metrics.add(
        "mainstay_failover_verdicts_total",
        "How often this master has cast the deciding vote that a node is dead.",
        Map.of("", report.verdicts()));
    metrics.add(
        "mainstay_failover_state",
        "1 for the state of each node that is dead or has recently returned.",
        states);
    metrics.add(
        "mainstay_failover_fencing_withheld",
        "1 for each dead node whose stateful pods wait for a person.",
        withheld);
    metrics.add(
        "mainstay_failover_errors_total", "How often each kind of work has failed.", errors);
    metrics.add(
        "mainstay_failover_last_success_timestamp_seconds",
        "When the node controller last checked all nodes.",
        Map.of("", now.getEpochSecond() - report.secondsSinceSuccess()));
    return metrics.text.toString();
  }

  private void add(String name, String help, Map<String, Long> samples) {
    text.append("# HELP " + name + " " + help + "\n");
    text.append("# TYPE " + name + (name.endsWith("_total") ? " counter\n" : " gauge\n"));
    samples.forEach((more, value) -> text.append(name + "{" + labels + more + "} " + value + "\n"));
  }

  private static String label(String name, String value) {
    return "," + name + "=\"" + value + "\"";
  }

  private static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
