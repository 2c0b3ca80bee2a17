package dev.mainstay.cli.commands.autopilot;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cli.terminal.OutputMode;
import dev.mainstay.cli.terminal.RunProgress;
import dev.mainstay.cli.terminal.Session;
import dev.mainstay.cli.terminal.Terminal;
import dev.mainstay.cli.text.PlanText;
import dev.mainstay.cli.text.ResultText;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.engine.RunListener;
import dev.mainstay.features.autopilot.run.Heartbeat;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.Problem;
import dev.mainstay.model.autopilot.Change;
import dev.mainstay.operations.autopilot.Inspection;
import dev.mainstay.operations.autopilot.Task;
import dev.mainstay.operations.json.AutopilotJson;
import dev.mainstay.operations.json.Json;
import dev.mainstay.operations.json.PlanJson;
import dev.mainstay.operations.run.PlanResult;
import dev.mainstay.operations.run.Proposal;
import dev.mainstay.operations.run.RunObserver;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Mutable: prints autopilot's rounds and runs. A state or an alert is printed only when it is new.
 */
final class AutopilotView implements RunObserver {
  private final Session session;
  private final Terminal terminal;
  private final OutputMode mode;
  private final List<PlanJson> plans = new ArrayList<>();
  private String state = "";
  private List<Problem> alerts = List.of();
  private String failure = "";

  AutopilotView(Session session, OutputMode mode) {
    this.session = session;
    this.terminal = session.terminal();
    this.mode = mode;
  }

  /** A round of a watch. With JSON output, it is one line. */
  void changed(Inspection inspection) {
    if (mode.json()
        && (!inspection.state().equals(state)
            || !inspection.alerts().equals(alerts)
            || !plans.isEmpty())) {
      terminal.show(Json.line(AutopilotJson.of(inspection, plans)));
    }
    if (!inspection.state().equals(state)) {
      log(summary(inspection));
    }
    inspection.alerts().stream()
        .filter(alert -> !alerts.contains(alert))
        .forEach(alert -> log(alert.report()));
    plans.clear();
    state = inspection.state();
    alerts = inspection.alerts();
    failure = "";
  }

  void failed(Failure cause) {
    if (!cause.text().equals(failure)) {
      log(cause.report());
    }
    failure = cause.text();
    state = "";
  }

  void preview(Task task, Proposal proposal) {
    planned(proposal);
    plans.add(PlanJson.of(proposal, Map.of()));
    if (!mode.json()) {
      terminal.show("Autopilot would " + Change.describe(task.current()) + ".");
      terminal.show(
          PlanText.of(proposal.plan(), proposal.spec().poolsByNode(), Map.of(), mode.verbose()));
    }
  }

  /** The last round of a command that exits. */
  void result(Inspection inspection) {
    if (mode.json()) {
      terminal.showJson(AutopilotJson.of(inspection, plans));
      return;
    }
    if (inspection.task().isEmpty()) {
      terminal.show(
          inspection.state().equals(Inspection.WATCHING)
              ? "No action is due."
              : summary(inspection));
    }
    problems(inspection);
  }

  void status(Inspection inspection) {
    if (mode.json()) {
      result(inspection);
      return;
    }
    terminal.show(summary(inspection));
    inspection.instance().map(AutopilotView::describe).ifPresent(terminal::show);
    inspection.history().stream()
        .skip(mode.verbose() ? 0 : Math.max(0, inspection.history().size() - 20))
        .forEach(entry ->
            terminal.show(
                "%s  %-10s  %s"
                    .formatted(
                        entry.at().truncatedTo(ChronoUnit.SECONDS),
                        entry.outcome().word(),
                        Change.describe(entry.changes()))));
    problems(inspection);
  }

  private void problems(Inspection inspection) {
    terminal.report(mode.shown(inspection.alerts()));
    if (!inspection.missingFromFile().isEmpty()) {
      terminal.tell(
          Message.of(
              "The cluster file is missing changes of autopilot. Run %s to add them.",
              mainstay("autopilot update-file")));
    }
  }

  private static Message describe(Heartbeat.Instance instance) {
    return switch (instance) {
      case Heartbeat.Running running ->
          Message.of(
              "An instance is running: %s. Its last heartbeat was %d s ago.",
              running.name(), running.age().toSeconds());
      case Heartbeat.None _ ->
          Message.of(
              "No instance has sent a heartbeat in the last %d minutes. To start one, run %s.",
              Heartbeat.TIMEOUT.toMinutes(), mainstay("autopilot"));
      case Heartbeat.Unknown unknown ->
          Message.of("It is unknown whether an instance is running, because %s.", unknown.reason());
    };
  }

  private static String summary(Inspection inspection) {
    return switch (inspection.state()) {
      case Inspection.WATCHING -> "Autopilot is enabled.";
      case "busy" -> "Autopilot or a command is changing the cluster.";
      default -> "Autopilot is " + inspection.state() + ".";
    };
  }

  void log(CharSequence text) {
    terminal.tell(
        Message.of("%s %s", session.clock().instant().truncatedTo(ChronoUnit.SECONDS), text));
  }

  @Override
  public void planned(Proposal proposal) {
    terminal.report(mode.shown(proposal.warnings()));
  }

  @Override
  public List<RunListener<Action>> starting(Proposal proposal) {
    return List.of(RunProgress.of(terminal, mode, proposal.plan()));
  }

  @Override
  public void note(Message message) {
    log(message);
  }

  @Override
  public void finished(PlanResult result) {
    if (!result.steps().isEmpty()) {
      plans.add(PlanJson.of(List.of(result)));
      log(ResultText.of(result));
    }
  }
}
