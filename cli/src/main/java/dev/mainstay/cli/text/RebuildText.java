package dev.mainstay.cli.text;

import dev.mainstay.features.volumes.Sizes;
import dev.mainstay.features.volumes.rebuild.ClaimData;
import dev.mainstay.model.Message;
import dev.mainstay.operations.rebuild.CheckReport;
import java.util.List;

/** The report of {@code rebuild --check}. */
public final class RebuildText {
  private RebuildText() {}

  public static Message of(CheckReport report) {
    StringBuilder text = new StringBuilder();
    report
        .etcd()
        .ifPresent(etcd ->
            text.append(
                "etcd gets the backup %s (%s old)\n"
                    .formatted(etcd.name(), CheckReport.age(etcd.time(), report.checked()))));
    for (ClaimData claim : report.claims()) {
      text.append(claim.claim()).append(' ').append(claim.describe());
      claim
          .origin()
          .ifPresent(origin ->
              text.append(
                  " (%s old, %s)"
                      .formatted(
                          CheckReport.age(origin.time(), report.checked()),
                          Sizes.text(origin.bytes()))));
      text.append('\n');
    }
    report
        .servers()
        .ifPresent(servers ->
            text.append(
                "The provider offers all %s%s.\n"
                    .formatted(
                        Counts.of(servers.create().size(), "server"),
                        servers
                            .after()
                            .filter(_ -> !servers.currency().isEmpty())
                            .map(
                                price -> ", for %s %s a month".formatted(price, servers.currency()))
                            .orElse(""))));
    return Message.join(
        "\n\n", List.of(ProblemText.below(text.toString(), report.problems()), verdict(report)));
  }

  private static String verdict(CheckReport report) {
    if (!report.passed()) {
      return "Cluster " + report.cluster() + " did not pass the check.";
    }
    return "Cluster %s can be rebuilt. It would lose the last %s of its objects%s."
        .formatted(
            report.cluster(),
            CheckReport.age(report.etcd().orElseThrow().time(), report.checked()),
            report
                .oldestVolume()
                .map(time ->
                    ", and up to " + CheckReport.age(time, report.checked()) + " of its volumes")
                .orElse(""));
  }
}
