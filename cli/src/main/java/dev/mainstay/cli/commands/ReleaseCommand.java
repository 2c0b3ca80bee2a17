package dev.mainstay.cli.commands;

import dev.mainstay.cli.options.ClusterCommand;
import dev.mainstay.operations.ReleaseOperation;
import picocli.CommandLine.Command;

@Command(
    name = "release",
    description =
        "Stop managing the cluster. It keeps running, and you can manage it with kubeadm alone.")
public final class ReleaseCommand extends ClusterCommand {

  @Override
  public Integer call() throws InterruptedException {
    return options.runDestructive(ReleaseOperation::new);
  }
}
