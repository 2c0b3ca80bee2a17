package dev.mainstay.cli.commands.autopilot;

import dev.mainstay.cli.options.ClusterCommand;
import dev.mainstay.cli.options.Usage;
import dev.mainstay.cli.terminal.ExitCode;
import dev.mainstay.features.autopilot.alerts.Target;
import dev.mainstay.model.autopilot.ClusterFileEdits;
import dev.mainstay.operations.UpdateClusterFile;
import dev.mainstay.operations.autopilot.AlertChannel;
import dev.mainstay.operations.autopilot.AutopilotControl;
import dev.mainstay.operations.json.AutopilotJson;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;

/** The subcommands of {@code autopilot}. */
final class ControlCommands {
  private ControlCommands() {}

  /** Otherwise, {@code autopilot -f other.yaml pause} would pause the wrong cluster. */
  private static void refuseEarlyOptions(picocli.CommandLine.Model.CommandSpec command) {
    if (!command.parent().commandLine().getParseResult().matchedOptions().isEmpty()) {
      throw Usage.error(
          "options must follow `autopilot " + command.name() + "`",
          "Move them to the end of the command.");
    }
  }

  abstract static class Control extends ClusterCommand {

    abstract int run(AutopilotControl control) throws InterruptedException;

    @Override
    public Integer call() throws InterruptedException {
      refuseEarlyOptions(commandSpec);
      return run(new AutopilotControl(options.cluster(options.spec())));
    }

    int show(AutopilotControl control) throws InterruptedException {
      new AutopilotView(session(), options.mode()).status(control.status());
      return ExitCode.DONE;
    }
  }

  @Command(
      name = "status",
      description =
          "Show whether autopilot is running and may act, what it has done, and what will become of"
              + " each missing node.")
  static final class Status extends Control {

    @Override
    int run(AutopilotControl control) throws InterruptedException {
      return show(control);
    }
  }

  @Command(
      name = "pause",
      description =
          "Pause all instances of autopilot. A running repair finishes, and maintenance stops"
              + " before the next node.")
  static final class Pause extends Control {

    @Override
    int run(AutopilotControl control) throws InterruptedException {
      control.pause(session().userAndTime());
      return show(control);
    }
  }

  @Command(name = "resume", description = "Let autopilot act again after a pause or a failure.")
  static final class Resume extends Control {

    @Override
    int run(AutopilotControl control) throws InterruptedException {
      control.resume(session().userAndTime());
      return show(control);
    }
  }

  @Command(
      name = "test-alert",
      description =
          "Send a test message to the webhook, and request the heartbeat URL once. Exits with 1 if"
              + " a request fails.")
  static final class TestAlert extends ClusterCommand {

    @Override
    public Integer call() throws InterruptedException {
      refuseEarlyOptions(commandSpec);
      Map<Target, Optional<String>> results =
          AlertChannel.test(options.spec(), session().environment());
      AutopilotJson.TestJson json = AutopilotJson.TestJson.of(results);
      if (options.json()) {
        terminal().showJson(json);
      } else {
        json.delivered().forEach(target -> show("The " + target + " has accepted the request."));
      }
      results.forEach((target, failure) ->
          failure.ifPresent(why -> terminal().report(List.of(target.failure(why)))));
      return json.problems().isEmpty() ? ExitCode.DONE : ExitCode.FAILED;
    }
  }

  @Command(
      name = "update-file",
      description =
          "Add the changes of autopilot to the cluster file, and keep its comments. Exits with 10"
              + " if you must make a change yourself.")
  static final class UpdateFile extends Control {

    @Override
    int run(AutopilotControl control) throws InterruptedException {
      ClusterFileEdits.Result result = control.updateFile();
      if (options.json()) {
        terminal().showJson(AutopilotJson.FileJson.of(result));
      } else if (result.done().isEmpty() && result.manual().isEmpty()) {
        show("The cluster file has all changes of autopilot.");
      } else {
        result.done().forEach(change -> show("Written: " + change.describe() + "."));
      }
      terminal().report(UpdateClusterFile.warnings(options.clusterFile().toString(), result));
      return result.manual().isEmpty() ? ExitCode.DONE : ExitCode.CHANGES_PENDING;
    }
  }
}
