package dev.mainstay.cli.commands;

import dev.mainstay.cli.options.ClusterCommand;
import dev.mainstay.cli.terminal.ExitCode;
import dev.mainstay.features.servers.ServerError;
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

  @Override
  public Integer call() throws InterruptedException {
    CheckOperation.Result result =
        fileOnly
            ? CheckOperation.file(options.validate())
            : CheckOperation.fileAndHosts(options.read(), options::cluster);
    if (options.json()) {
      terminal().showJson(CheckJson.of(result));
    } else {
      options.mode().shown(result.problems()).forEach(problem -> show(problem.report()));
      if (result.exitCode() == ExitCode.DONE) {
        show(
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
