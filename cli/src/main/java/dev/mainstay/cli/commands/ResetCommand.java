package dev.mainstay.cli.commands;

import dev.mainstay.cli.options.ClusterCommand;
import dev.mainstay.cli.terminal.Session;
import dev.mainstay.operations.ResetOperation;
import dev.mainstay.operations.run.ManagedCluster;
import picocli.CommandLine.Command;

@Command(
    name = "reset",
    description =
        "Delete the cluster and remove everything that Mainstay installed, including the etcd"
            + " backups on the masters.")
public final class ResetCommand extends ClusterCommand {

  public ResetCommand(Session session) {
    super(session);
  }

  @Override
  public Integer call() throws InterruptedException {
    ManagedCluster cluster = options.cluster(session);
    options.confirmByName(session, cluster.spec(), ResetOperation.danger(cluster.spec()));
    return options.view(session, cluster).run(new ResetOperation(cluster), false);
  }
}
