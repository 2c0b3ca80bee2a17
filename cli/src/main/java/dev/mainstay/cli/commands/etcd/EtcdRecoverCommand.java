package dev.mainstay.cli.commands.etcd;

import dev.mainstay.cli.options.ClusterCommand;
import dev.mainstay.operations.RecoverOperation;
import dev.mainstay.operations.apply.NodeOptions;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "recover",
    description =
        "Recover from a permanent loss of quorum. Mainstay rebuilds etcd as a single member on the"
            + " surviving master that has the newest data. Afterwards, run `apply` to add"
            + " the other masters again.")
final class EtcdRecoverCommand extends ClusterCommand {
  @Option(
      names = "--lost",
      paramLabel = "NAME",
      description =
          "Treat this master as permanently lost, even if it appears to be running. Can be"
              + " repeated.")
  List<String> lost = List.of();

  @Override
  public Integer call() throws InterruptedException {
    return options.runDestructive(
        cluster -> new RecoverOperation(cluster, NodeOptions.parse("--lost", lost)));
  }
}
