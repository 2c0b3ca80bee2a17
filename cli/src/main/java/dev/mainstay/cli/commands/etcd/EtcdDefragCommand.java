package dev.mainstay.cli.commands.etcd;

import dev.mainstay.cli.options.ClusterCommand;
import dev.mainstay.operations.DefragOperation;
import picocli.CommandLine.Command;

@Command(
    name = "defrag",
    description =
        "Reclaim space in the etcd database: compact old revisions, then defragment one member at a"
            + " time, ending with the leader. This also clears the NOSPACE alarm that etcd raises"
            + " when its database is full.")
final class EtcdDefragCommand extends ClusterCommand {

  @Override
  public Integer call() throws InterruptedException {
    return options.run(DefragOperation::new);
  }
}
