package dev.mainstay.cli.commands;

import dev.mainstay.cli.options.ClusterCommand;
import dev.mainstay.operations.RotateKeyOperation;
import picocli.CommandLine.Command;

/** The {@code secrets} group of commands. */
@Command(
    name = "secrets",
    description = "Manage the encryption of Secrets at rest.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {SecretsCommand.RotateKeyCommand.class})
public final class SecretsCommand {

  @Command(
      name = "rotate-key",
      description =
          "Encrypt all Secrets with a new key. The API servers restart one at a time. If a rotation"
              + " was interrupted, this command finishes it.")
  static final class RotateKeyCommand extends ClusterCommand {

    @Override
    public Integer call() throws InterruptedException {
      return options.run(RotateKeyOperation::new);
    }
  }
}
