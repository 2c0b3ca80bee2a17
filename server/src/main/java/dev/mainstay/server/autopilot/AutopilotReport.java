package dev.mainstay.server.autopilot;

import dev.mainstay.operations.json.AutopilotJson;
import dev.mainstay.operations.json.ProblemJson;
import java.util.List;
import java.util.stream.Stream;

/**
 * The result of the last round. It is a stored format.
 *
 * @param state that of a round, or {@code unknown} if the cluster could not be inspected
 * @param history oldest first
 */
public record AutopilotReport(
    String state, List<ProblemJson> alerts, List<AutopilotJson.EntryJson> history) {
  static final AutopilotReport OFF = new AutopilotReport("off", List.of(), List.of());
  static final String UNKNOWN = "unknown";

  /** The alerts that {@code other} does not have. The text of an alert may vary between rounds. */
  List<ProblemJson> alertsNotIn(AutopilotReport other) {
    return alerts.stream()
        .filter(alert ->
            other.alerts.stream()
                .noneMatch(known ->
                    known.code().equals(alert.code()) && known.where().equals(alert.where())))
        .toList();
  }

  /** A round that could not check everything does not resolve the alerts of {@code before}. */
  AutopilotReport following(AutopilotReport before) {
    return state.equals(UNKNOWN) || state.equals("busy")
        ? new AutopilotReport(
            state,
            Stream.concat(alerts.stream(), before.alertsNotIn(this).stream()).toList(),
            history.isEmpty() ? before.history : history)
        : this;
  }
}
