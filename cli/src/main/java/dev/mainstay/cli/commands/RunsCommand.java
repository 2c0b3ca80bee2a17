package dev.mainstay.cli.commands;

import dev.mainstay.cli.options.ClusterCommand;
import dev.mainstay.cli.terminal.ExitCode;
import dev.mainstay.engine.Runs;
import dev.mainstay.operations.RunHistory;
import dev.mainstay.operations.json.RunJson;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.Operation;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code runs} group of commands. */
@Command(
    name = "runs",
    description =
        "List, show and resume the runs that were started from this machine. A run is one"
            + " execution of a command that changes the cluster, such as apply.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      RunsCommand.ListRuns.class,
      RunsCommand.ShowRun.class,
      RunsCommand.ResumeRun.class
    })
public final class RunsCommand {
  private static final String NONE = "No runs are recorded on this machine.";

  @Command(name = "list", description = "List the recorded runs, oldest first.")
  static final class ListRuns extends ClusterCommand {

    @Override
    public Integer call() {
      List<Runs.Run> runs = new RunHistory(options.cluster()).list();
      if (options.json()) {
        terminal().showJson(runs.stream().map(RunJson::brief).toList());
        return ExitCode.DONE;
      }
      if (runs.isEmpty()) {
        tell(NONE);
      }
      for (Runs.Run run : runs) {
        terminal()
            .out()
            .printf(
                Locale.ROOT,
                "%s  %-14s %-12s %3d steps%n",
                run.id(),
                RunHistory.command(run),
                run.result(),
                run.steps().size());
      }
      return ExitCode.DONE;
    }
  }

  @Command(name = "show", description = "Show what a run did, step by step.")
  static final class ShowRun extends ClusterCommand {
    @Parameters(
        paramLabel = "RUN",
        arity = "0..1",
        defaultValue = "last",
        description = "The ID of the run (default: the last run).")
    String id = "last";

    @Override
    public Integer call() {
      Runs.Run run = new RunHistory(options.cluster()).find(id);
      if (options.json()) {
        terminal().showJson(RunJson.detailed(run));
        return ExitCode.DONE;
      }
      show(run.id() + "  " + run.result() + "  " + RunHistory.owner(run));
      for (Runs.RunStep step : run.steps()) {
        terminal()
            .out()
            .printf(
                Locale.ROOT,
                "%-10s %7.1f s  %s: %s%s%n",
                step.result(),
                step.seconds(),
                step.id(),
                step.what(),
                step.detail().isEmpty() ? "" : "\n    " + step.detail().replace("\n", "\n    "));
      }
      return ExitCode.DONE;
    }
  }

  @Command(
      name = "resume",
      description =
          "Resume the last apply if it did not succeed. Mainstay reuses the options of that apply,"
              + " inspects the hosts and performs the remaining steps.")
  static final class ResumeRun extends ClusterCommand {

    @Override
    public Integer call() throws Exception {
      ManagedCluster cluster = options.cluster();
      RunHistory history = new RunHistory(cluster);
      Optional<Runs.Run> unfinished = history.unfinished();
      if (unfinished.isEmpty()) {
        tell(
            history.list().isEmpty()
                ? NONE
                : "The last run succeeded, so there is nothing to resume.");
        return ExitCode.DONE;
      }
      Runs.Run last = unfinished.get();
      Operation operation = history.resume(last);
      tell("Resuming run " + last.id() + " (" + last.result() + ").");
      return options.run(cluster, operation);
    }
  }
}
