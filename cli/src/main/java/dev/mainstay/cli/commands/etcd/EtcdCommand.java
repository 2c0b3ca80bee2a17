package dev.mainstay.cli.commands.etcd;

import dev.mainstay.cli.terminal.Session;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The {@code etcd} group of commands. */
public final class EtcdCommand {
  private EtcdCommand() {}

  public static CommandLine commands(Session session) {
    CommandLine line = new CommandLine(new Group());
    line.addSubcommand(new EtcdMembersCommand(session));
    line.addSubcommand(new EtcdBackupCommand(session));
    line.addSubcommand(new EtcdBackupsCommand(session));
    line.addSubcommand(new EtcdVerifyCommand(session));
    line.addSubcommand(new EtcdRestoreCommand(session));
    line.addSubcommand(new EtcdRecoverCommand(session));
    line.addSubcommand(new EtcdUndoCommand(session));
    line.addSubcommand(new EtcdDefragCommand(session));
    return line;
  }

  @Command(
      name = "etcd",
      description = "Inspect, back up, restore and recover etcd.",
      synopsisSubcommandLabel = "COMMAND")
  static final class Group {}
}
