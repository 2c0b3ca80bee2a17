package dev.mainstay.cli.commands;

import dev.mainstay.cli.options.ClusterCommand;
import dev.mainstay.cli.terminal.ExitCode;
import dev.mainstay.cli.terminal.Session;
import dev.mainstay.cli.terminal.Terminal;
import dev.mainstay.cluster.servers.ServerError;
import dev.mainstay.operations.CheckOperation;
import dev.mainstay.operations.json.CheckJson;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "check",
    description = "Validate the cluster file, then check that every host meets the requirements.")
public final class CheckCommand extends ClusterCommand {
  @Option(names = "--file-only", description = "Validate the file without connecting to any host.")
  boolean fileOnly;

  public CheckCommand(Session session) {
    super(session);
  }

  @Override
  public Integer call() throws InterruptedException {
    CheckOperation.Result result =
        fileOnly
            ? CheckOperation.file(options.validate(session))
            : CheckOperation.fileAndHosts(
                options.read(session), spec -> options.cluster(session, spec));
    Terminal terminal = session.terminal();
    if (options.json()) {
      terminal.showJson(CheckJson.of(result));
    } else {
      options
          .mode(session)
          .shown(result.problems())
          .forEach(problem -> terminal.show(problem.report()));
      if (result.exitCode() == ExitCode.DONE) {
        terminal.show(
            fileOnly
                    || result.problems().stream()
                        .anyMatch(problem -> problem.code() == ServerError.SERVER_MISSING)
                ? "The cluster file is valid."
                : "The cluster file is valid, and all hosts meet the requirements.");
      }
    }
    return result.exitCode();
  }
}
