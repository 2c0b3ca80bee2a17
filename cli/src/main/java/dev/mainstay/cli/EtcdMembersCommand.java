package dev.mainstay.cli;

import dev.mainstay.cluster.etcd.EtcdMembers;
import dev.mainstay.cluster.etcd.ListMembers;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.ssh.Hosts;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "members",
    description =
        "List the members: role, health, size, how far each is, and how many can be lost. Needs"
            + " no quorum. Exit 11: not all are healthy; 12: no quorum.")
final class EtcdMembersCommand implements Callable<Integer> {
  @Mixin GlobalOptions options = new GlobalOptions();
  private final Session session;

  EtcdMembersCommand(Session session) {
    this.session = session;
  }

  @Override
  public Integer call() throws Exception {
    ClusterSpec spec = options.spec(session);
    EtcdMembers members;
    try (Hosts hosts = options.hosts(session, spec)) {
      members = new ListMembers(hosts).list(spec);
    }
    Terminal terminal = session.terminal();
    terminal
        .out()
        .print(
            options.json()
                ? Json.text(EtcdText.document(members)) + "\n"
                : session.suggested().in(EtcdText.table(members)));
    members.unreachable().forEach(failure -> terminal.err().println(failure.text()));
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
