package dev.mainstay.cli.commands;

import dev.mainstay.cli.options.ClusterCommand;
import dev.mainstay.operations.ResetOperation;
import dev.mainstay.operations.run.ManagedCluster;
import picocli.CommandLine.Command;

@Command(
    name = "reset",
    description =
        "Delete the cluster and remove everything that Mainstay installed, including the etcd"
            + " backups on the masters.")
public final class ResetCommand extends ClusterCommand {

  @Override
  public Integer call() throws InterruptedException {
    ManagedCluster cluster = options.cluster();
    options.confirmByName(cluster.spec(), ResetOperation.danger(cluster.spec()));
    return options.view(cluster).run(new ResetOperation(cluster), false);
  }
}
