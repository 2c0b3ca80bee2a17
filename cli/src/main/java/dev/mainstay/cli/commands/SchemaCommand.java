package dev.mainstay.cli.commands;

import dev.mainstay.cli.options.SessionCommand;
import dev.mainstay.cli.terminal.ExitCode;
import dev.mainstay.model.file.ClusterSchema;
import picocli.CommandLine.Command;

@Command(
    name = "schema",
    description =
        "Print the JSON Schema of the cluster file, for validation and completion in editors.")
public final class SchemaCommand extends SessionCommand {

  @Override
  public Integer call() {
    terminal().out().print(ClusterSchema.text());
    return ExitCode.DONE;
  }
}
