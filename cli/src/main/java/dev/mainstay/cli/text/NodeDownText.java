package dev.mainstay.cli.text;

import dev.mainstay.features.drill.nodedown.Impact;
import dev.mainstay.features.drill.nodedown.NodeDownPlan;
import dev.mainstay.features.drill.nodedown.NodeDownReport;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import java.net.URL;
import java.util.ArrayList;
import java.util.List;

/** The plan and the report of a node-down drill as text. */
public final class NodeDownText {
  private NodeDownText() {}

  /** What the drill does to the cluster and its workloads. */
  public static String plan(NodeDownPlan plan) {
    NodeName target = plan.target().name();
    List<String> lines = new ArrayList<>();
    lines.add(
        "The drill disconnects %s for up to %d s, and measures from a pod on %s in a temporary namespace."
            .formatted(target, plan.limit().toSeconds(), plan.observer().name()));
    lines.add(
        "Your pods on %s become unreachable, and are evicted if that lasts for %s."
            .formatted(
                target,
                plan.failover().isFast()
                    ? plan.failover().evictAfter().toSeconds() + " s"
                    : "about six minutes"));
    lines.add(
        plan.choices().fence()
            ? "The fence script powers the node off. You must power it on again."
            : "The node is not fenced, so its stateful pods do not move.");
    plan.choices()
        .url()
        .ifPresent(_ -> lines.add("This machine requests your URL five times per second."));
    lines.add(
        plan.risks().isEmpty()
            ? "No workload or local volume depends on this node alone."
            : "These would not survive the loss of " + target + ":");
    plan.risks().forEach(risk -> lines.add("  " + risk));
    return String.join("\n", lines);
  }

  /** The sentence that a person must confirm. */
  public static String danger(NodeDownPlan plan) {
    return "This %s %s in cluster %s and evicts its pods."
        .formatted(
            plan.choices().fence() ? "powers off" : "disconnects",
            plan.target().name(),
            plan.spec().name());
  }

  public static String markdown(NodeDownReport report) {
    List<String> lines =
        new ArrayList<>(
            List.of(
                "# " + title(report),
                "",
                setting(report),
                "",
                "| | outage | failed requests |",
                "|---|---|---|"));
    for (Impact row : report.rows()) {
      lines.add(
          "| %s | %s | %s |"
              .formatted(
                  label(row),
                  figure(row) + (row.note().isEmpty() ? "" : ": " + row.note()),
                  row.sent() == 0 ? "-" : row.failed() + " of " + row.sent()));
    }
    lines.add("");
    lines.add(
        "An outage lasts from the first to the last failed request. Gaps of 5 s or more are"
            + " subtracted. For a pod, it lasts until the pod runs on another node.");
    report
        .declaredDead()
        .ifPresent(at ->
            lines.add("The masters declared the node dead after " + DrillText.seconds(at) + "."));
    report
        .fenced()
        .ifPresent(at ->
            lines.add(
                "The node was fenced after " + DrillText.seconds(at) + ". Power it on again."));
    lines.add("The measurement ended after " + DrillText.seconds(report.measured()) + ".");
    if (!report.broken().isEmpty()) {
      lines.add("The drill failed: " + DrillText.reasons(report.broken()));
    }
    return String.join("\n", lines) + "\n";
  }

  static String title(NodeDownReport report) {
    NodeSpec target = report.plan().target();
    return "What applications saw when %s %s lost its network"
        .formatted(target.role().word(), target.name());
  }

  static String setting(NodeDownReport report) {
    NodeDownPlan plan = report.plan();
    return "Kubernetes %s, %s and %s, fast failover %s. Measured from a pod on %s."
        .formatted(
            plan.spec().kubernetes().tag(),
            Counts.of(plan.spec().masters().size(), "master"),
            Counts.of(plan.spec().workers().size(), "worker"),
            plan.failover().isFast() ? "on" : "off",
            plan.observer().name());
  }

  static String label(Impact row) {
    return switch (row.subject()) {
      case API_NEW -> "API, new connections";
      case API_OPEN -> "API, open connections";
      case DNS -> "DNS";
      case SERVICE -> "Service";
      case URL -> "URL, from outside";
      case DEPLOYMENT -> "Deployment's pod";
      case STATEFULSET -> "StatefulSet's pod";
    };
  }

  static String figure(Impact row) {
    return switch (row.finding()) {
      case MEASURED ->
          row.outages().isEmpty() ? "none" : DrillText.seconds(row.duration().orElseThrow());
      case NOT_RECOVERED -> "at least " + DrillText.seconds(row.duration().orElseThrow());
      case NOT_EXERCISED -> "not exercised";
      case NOT_MEASURED -> "not measured";
    };
  }
}
