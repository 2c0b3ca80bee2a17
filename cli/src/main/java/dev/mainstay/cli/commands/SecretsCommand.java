package dev.mainstay.cli.commands;

import dev.mainstay.cli.options.ClusterCommand;
import dev.mainstay.cli.terminal.Session;
import dev.mainstay.operations.RotateKeyOperation;
import dev.mainstay.operations.run.ManagedCluster;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The {@code secrets} group of commands. */
public final class SecretsCommand {
  private SecretsCommand() {}

  public static CommandLine commands(Session session) {
    return new CommandLine(new Group()).addSubcommand(new RotateKeyCommand(session));
  }

  @Command(
      name = "secrets",
      description = "Manage the encryption of Secrets at rest.",
      synopsisSubcommandLabel = "COMMAND")
  static final class Group {}

  @Command(
      name = "rotate-key",
      description =
          "Encrypt all Secrets with a new key. The API servers restart one at a time. If a rotation"
              + " was interrupted, this command finishes it.")
  static final class RotateKeyCommand extends ClusterCommand {

    RotateKeyCommand(Session session) {
      super(session);
    }

    @Override
    public Integer call() throws InterruptedException {
      ManagedCluster cluster = options.cluster(session);
      return options.run(session, cluster, new RotateKeyOperation(cluster));
    }
  }
}
