package dev.mainstay.cli.commands.etcd;

import picocli.CommandLine.Command;

/** The {@code etcd} group of commands. */
@Command(
    name = "etcd",
    description = "Inspect, back up, restore and recover etcd.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      EtcdMembersCommand.class,
      EtcdBackupCommand.class,
      EtcdBackupsCommand.class,
      EtcdVerifyCommand.class,
      EtcdRestoreCommand.class,
      EtcdRecoverCommand.class,
      EtcdUndoCommand.class,
      EtcdDefragCommand.class
    })
public final class EtcdCommand {}
