package dev.mainstay.cli.commands;

import dev.mainstay.cli.options.ClusterCommand;
import dev.mainstay.cli.terminal.Session;
import dev.mainstay.operations.ReleaseOperation;
import dev.mainstay.operations.run.ManagedCluster;
import picocli.CommandLine.Command;

@Command(
    name = "release",
    description =
        "Stop managing the cluster. It keeps running, and you can manage it with kubeadm alone.")
public final class ReleaseCommand extends ClusterCommand {

  public ReleaseCommand(Session session) {
    super(session);
  }

  @Override
  public Integer call() throws InterruptedException {
    ManagedCluster cluster = options.cluster(session);
    return options.runDestructive(session, cluster, new ReleaseOperation(cluster));
  }
}
