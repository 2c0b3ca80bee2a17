package dev.mainstay.cli.commands.etcd;

import dev.mainstay.cli.options.ClusterCommand;
import dev.mainstay.operations.UndoOperation;
import dev.mainstay.operations.apply.NodeOptions;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "undo",
    description =
        "Roll back an interrupted restore or recovery. This is possible only until a master runs"
            + " etcd with the restored or recovered data.")
final class EtcdUndoCommand extends ClusterCommand {
  @Option(
      names = "--lost",
      paramLabel = "NAME",
      description =
          "Continue without this master, because it is permanently lost. Can be repeated.")
  List<String> lost = List.of();

  @Override
  public Integer call() throws InterruptedException {
    return options.run(cluster -> new UndoOperation(cluster, NodeOptions.parse("--lost", lost)));
  }
}
