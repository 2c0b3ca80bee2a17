package dev.mainstay.cli.commands;

import dev.mainstay.cli.options.ClusterCommand;
import dev.mainstay.cli.terminal.Session;
import dev.mainstay.operations.FenceOperation;
import dev.mainstay.operations.run.ManagedCluster;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "fence",
    description =
        "Confirm that a node's machine is powered off, so that its stateful pods can start on other"
            + " nodes. This command does not power the machine off.")
public final class FenceCommand extends ClusterCommand {
  @Parameters(paramLabel = "NODE", description = "The name of the node in the cluster file.")
  String node = "";

  public FenceCommand(Session session) {
    super(session);
  }

  @Override
  public Integer call() throws InterruptedException {
    ManagedCluster cluster = options.cluster(session);
    return options.run(session, cluster, new FenceOperation(cluster, node));
  }
}
