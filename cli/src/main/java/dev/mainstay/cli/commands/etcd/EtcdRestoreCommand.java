package dev.mainstay.cli.commands.etcd;

import dev.mainstay.cli.options.BackupChoice;
import dev.mainstay.cli.options.ClusterCommand;
import dev.mainstay.operations.RestoreOperation;
import dev.mainstay.operations.apply.NodeOptions;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "restore",
    description =
        "Restore etcd from a backup on all masters. The cluster loses everything that was written"
            + " since the backup. Mainstay keeps a copy of the replaced etcd data on the masters."
            + " If all masters are lost, this command rebuilds the cluster from an encrypted"
            + " backup.")
final class EtcdRestoreCommand extends ClusterCommand {
  @Mixin BackupChoice backup = new BackupChoice();

  @Option(
      names = "--replace",
      paramLabel = "NAME",
      description =
          "When rebuilding a cluster that lost all masters, confirm that master NAME is now a new"
              + " machine. Can be repeated.")
  List<String> replace = List.of();

  @Override
  public Integer call() throws InterruptedException {
    return options.runDestructive(cluster ->
        new RestoreOperation(
            cluster, backup.file, backup.identity(), NodeOptions.parse("--replace", replace)));
  }
}
