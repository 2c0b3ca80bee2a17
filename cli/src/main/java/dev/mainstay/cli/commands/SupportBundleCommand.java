package dev.mainstay.cli.commands;

import dev.mainstay.cli.options.ClusterCommand;
import dev.mainstay.cli.options.Since;
import dev.mainstay.cli.terminal.ExitCode;
import dev.mainstay.cli.terminal.Version;
import dev.mainstay.cluster.support.KnownSecrets;
import dev.mainstay.model.ProblemSummary;
import dev.mainstay.operations.diagnosis.SupportBundleOperation;
import dev.mainstay.operations.json.ProblemJson;
import dev.mainstay.operations.json.SupportBundleJson;
import dev.mainstay.operations.run.ManagedCluster;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "support-bundle",
    description =
        "Write a ZIP file of at most 50 MB with the status, recent runs, and the logs and state of"
            + " up to 20 nodes. Secrets are removed. Whatever is unreachable is listed and left"
            + " out.")
public final class SupportBundleCommand extends ClusterCommand {
  @Option(
      names = "--out",
      paramLabel = "FILE",
      description = "The file to create (default: CLUSTER-support-TIME.zip).")
  @Nullable Path out;

  @Option(
      names = "--since",
      paramLabel = "TIME",
      description =
          "Include logs since a duration or a time, as for `mainstay logs` (default: 24h).")
  String since = "24h";

  @Override
  public Integer call() throws InterruptedException {
    Instant now = session().clock().instant().truncatedTo(ChronoUnit.SECONDS);
    Instant start = Since.parse(since, now);
    ManagedCluster cluster = options.cluster();
    Path file =
        out != null
            ? out
            : Path.of(
                "%s-support-%s.zip"
                    .formatted(cluster.spec().name(), now.toString().replaceAll("[-:]", "")));
    Supplier<KnownSecrets> secrets =
        () -> new KnownSecrets(cluster.spec(), session().environment(), options.loginSecrets());
    tell("Collecting the status and the logs.");
    SupportBundleOperation.Result result =
        new SupportBundleOperation(cluster, secrets, Version.text()).write(file, start);
    if (options.json()) {
      terminal()
          .showJson(
              new SupportBundleJson(
                  file.toString(),
                  result.bytes(),
                  result.nodes(),
                  ProblemJson.of(result.problems())));
    } else {
      terminal().report(ProblemSummary.of(result.problems()));
      show(
          "Wrote %s (%d kB) with %d of %d nodes. It has names and addresses, so review it before you share it."
              .formatted(
                  file,
                  Math.ceilDiv(result.bytes(), 1000),
                  result.nodes().size(),
                  cluster.spec().nodes().size()));
    }
    return ExitCode.DONE;
  }
}
