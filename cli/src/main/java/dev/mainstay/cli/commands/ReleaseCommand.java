package dev.mainstay.cli.commands;

import dev.mainstay.cli.options.GlobalOptions;
import dev.mainstay.cli.terminal.Session;
import dev.mainstay.operations.ReleaseOperation;
import dev.mainstay.operations.run.ManagedCluster;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "release",
    description =
        "Stop managing the cluster. It keeps running, and you can manage it with kubeadm alone.")
public final class ReleaseCommand implements Callable<Integer> {
  @Mixin GlobalOptions options = new GlobalOptions();

  private final Session session;

  public ReleaseCommand(Session session) {
    this.session = session;
  }

  @Override
  public Integer call() throws InterruptedException {
    ManagedCluster cluster = options.cluster(session);
    return options.runDestructive(session, cluster, new ReleaseOperation(cluster));
  }
}
