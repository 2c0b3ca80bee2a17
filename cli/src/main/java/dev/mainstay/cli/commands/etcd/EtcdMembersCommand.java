package dev.mainstay.cli.commands.etcd;

import dev.mainstay.cli.options.ClusterCommand;
import dev.mainstay.cli.terminal.ExitCode;
import dev.mainstay.cli.text.EtcdText;
import dev.mainstay.cluster.etcd.EtcdMembers;
import dev.mainstay.operations.StatusOperation;
import dev.mainstay.operations.json.EtcdJson;
import dev.mainstay.operations.json.Json;
import picocli.CommandLine.Command;

@Command(
    name = "members",
    description =
        "List the etcd members with their role, health, database size and replication lag. This"
            + " works even without quorum. Exits with 11 if a member is unhealthy and 12 if quorum"
            + " is lost.")
final class EtcdMembersCommand extends ClusterCommand {

  @Override
  public Integer call() throws Exception {
    EtcdMembers members = new StatusOperation(options.cluster()).members();
    show(options.json() ? Json.text(EtcdJson.of(members)) : EtcdText.table(members));
    terminal().report(members.unreachable());
    if (!members.hasQuorum()) {
      return ExitCode.DOWN;
    }
    return members.healthy() == members.voters()
            && !members.hasFaults()
            && members.unreachable().isEmpty()
        ? ExitCode.DONE
        : ExitCode.DEGRADED;
  }
}
