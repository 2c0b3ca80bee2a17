package dev.mainstay.cli.commands.volumes;

import picocli.CommandLine.Command;

/** The {@code volumes} group of commands. */
@Command(
    name = "volumes",
    description = "List, move, back up and restore the volumes of the add-on local-storage.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      QueryCommands.ListVolumes.class,
      ChangeCommands.Move.class,
      QueryCommands.Backup.class,
      QueryCommands.Backups.class,
      ChangeCommands.Restore.class,
      ChangeCommands.Undo.class,
      ChangeCommands.Discard.class
    })
public final class VolumesCommand {}
