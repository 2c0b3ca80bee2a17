package dev.mainstay.cli.commands;

import dev.mainstay.cli.options.ClusterCommand;
import dev.mainstay.cli.options.LossOptions;
import dev.mainstay.cli.options.Usage;
import dev.mainstay.cli.terminal.ExitCode;
import dev.mainstay.cli.text.RebuildText;
import dev.mainstay.operations.apply.NodeOptions;
import dev.mainstay.operations.json.Json;
import dev.mainstay.operations.json.RebuildJson;
import dev.mainstay.operations.rebuild.CheckRebuild;
import dev.mainstay.operations.rebuild.CheckReport;
import dev.mainstay.operations.rebuild.RebuildOperation;
import dev.mainstay.operations.rebuild.RebuildRequest;
import dev.mainstay.operations.run.ManagedCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "rebuild",
    description =
        "Bring back a cluster that has lost all its masters: create the missing servers, restore"
            + " etcd and the volumes from their backups, and verify the result. It deletes no"
            + " server. Run it again to resume.")
public final class RebuildCommand extends ClusterCommand {
  @Option(
      names = "--identity",
      paramLabel = "FILE",
      required = true,
      description = "The age identity file that decrypts the etcd backups.")
  Path identity = Path.of("");

  @Option(
      names = "--at",
      paramLabel = "TIME",
      description = "Use the last backups until this time, such as 2027-01-31T12:00:00Z.")
  @Nullable String at;

  @Option(
      names = "--check",
      description =
          "Only prove that a rebuild would work: restore the etcd backup in a temporary directory,"
              + " read each volume's backup to its end, and check the provider's offers. Needs no"
              + " cluster and changes nothing. Exits with 11 if anything is missing or damaged.")
  boolean check;

  @Option(
      names = "--replace",
      paramLabel = "NAME",
      description =
          "Confirm that the listed node NAME is a new machine at its old address, or give up the"
              + " server NAME that exists but does not respond. Can be repeated.")
  List<String> replace = List.of();

  @Option(
      names = "--accept-loss",
      paramLabel = "NAMESPACE/CLAIM",
      description =
          "Start this claim with an empty volume if it has no usable backup. Can be repeated.")
  List<String> acceptLoss = List.of();

  @Override
  public Integer call() throws InterruptedException {
    if (check && !replace.isEmpty()) {
      throw Usage.conflict("--check", "--replace");
    }
    RebuildRequest request =
        new RebuildRequest(
            identity,
            Optional.ofNullable(at).map(RebuildRequest::time),
            NodeOptions.parse("--replace", replace),
            LossOptions.parse(acceptLoss));
    ManagedCluster cluster = options.withoutServers(options.spec());
    if (!check) {
      return options.runDestructive(
          cluster, new RebuildOperation(cluster, request, cluster.home().etcdBackups()));
    }
    CheckReport report = new CheckRebuild(cluster, request).run();
    show(options.json() ? Json.text(RebuildJson.of(report)) : RebuildText.of(report));
    return report.passed() ? ExitCode.DONE : ExitCode.DEGRADED;
  }
}
