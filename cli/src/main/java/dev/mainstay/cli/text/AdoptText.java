package dev.mainstay.cli.text;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.features.adoption.AdoptionReport;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Message;
import dev.mainstay.model.ProblemSummary;
import dev.mainstay.operations.AdoptOperation;
import java.nio.file.Path;
import java.util.List;

/** The report of {@code adopt}. */
public final class AdoptText {
  private AdoptText() {}

  public static Message of(Path file, AdoptOperation.Described described) {
    ClusterSpec spec = described.spec();
    AdoptionReport report = described.report();
    return Message.join(
        "\n\n",
        List.of(
            "Wrote %s for cluster %s with %s and %s. The cluster was not changed."
                .formatted(
                    file,
                    spec.name(),
                    Counts.of(spec.masters().size(), "master"),
                    Counts.of(spec.workers().size(), "worker")),
            list(
                "It refers to these copies of the API server's files, which may contain secrets:",
                described.files()),
            list("What the adoption changes:", report.changes()),
            list("What restarts:", report.restarts()),
            "Node names, CAs, workloads and existing kubeconfigs stay. You keep managing the pod"
                + " network and your add-ons.",
            ProblemSummary.report(report.warnings()),
            Message.of(
                "Next, review the file. Then run %s and %s.",
                mainstay("plan"), mainstay("apply"))));
  }

  private static String list(String title, List<String> items) {
    return items.isEmpty() ? "" : title + "\n  * " + String.join("\n  * ", items);
  }
}
