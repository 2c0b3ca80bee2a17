package dev.mainstay.cli.commands;

import dev.mainstay.cli.terminal.ExitCode;
import dev.mainstay.cli.terminal.Session;
import dev.mainstay.model.file.ClusterSchema;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

@Command(
    name = "schema",
    description =
        "Print the JSON Schema of the cluster file, for validation and completion in editors.")
public final class SchemaCommand implements Callable<Integer> {
  private final Session session;

  public SchemaCommand(Session session) {
    this.session = session;
  }

  @Override
  public Integer call() {
    session.terminal().out().print(ClusterSchema.text());
    return ExitCode.DONE;
  }
}
