package dev.mainstay.cli.commands.volumes;

import dev.mainstay.cli.terminal.Session;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The {@code volumes} group of commands. */
public final class VolumesCommand {
  private VolumesCommand() {}

  public static CommandLine commands(Session session) {
    CommandLine line = new CommandLine(new Group());
    line.addSubcommand(new QueryCommands.ListVolumes(session));
    line.addSubcommand(new ChangeCommands.Move(session));
    line.addSubcommand(new QueryCommands.Backup(session));
    line.addSubcommand(new QueryCommands.Backups(session));
    line.addSubcommand(new ChangeCommands.Restore(session));
    line.addSubcommand(new ChangeCommands.Undo(session));
    line.addSubcommand(new ChangeCommands.Discard(session));
    return line;
  }

  @Command(
      name = "volumes",
      description = "List, move, back up and restore the volumes of the add-on local-storage.",
      synopsisSubcommandLabel = "COMMAND")
  static final class Group {}
}
