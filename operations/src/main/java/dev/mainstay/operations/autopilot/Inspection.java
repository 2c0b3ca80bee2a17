package dev.mainstay.operations.autopilot;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.logbook.Entry;
import dev.mainstay.cluster.logbook.Logbook;
import dev.mainstay.cluster.logbook.LogbookStore;
import dev.mainstay.cluster.logbook.OutdatedFile;
import dev.mainstay.features.autopilot.AutopilotError;
import dev.mainstay.features.autopilot.run.Heartbeat;
import dev.mainstay.features.autopilot.run.LocatedCluster;
import dev.mainstay.features.autopilot.scaling.ScalingError;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Message;
import dev.mainstay.model.Problem;
import dev.mainstay.model.autopilot.Change;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The result of one inspection.
 *
 * @param state {@code off}, {@code paused}, {@code stopped}, {@code busy} while another run holds
 *     the lock, or {@code watching}
 * @param missingFromFile the changes of autopilot that the cluster file does not have
 * @param history oldest first
 * @param instance present only in the status of an autopilot that is not off
 */
public record Inspection(
    String state,
    Optional<Task> task,
    List<Problem> alerts,
    List<Change> missingFromFile,
    List<Entry> history,
    Optional<Heartbeat.Instance> instance) {
  public static final String WATCHING = "watching";

  /** The state of {@code cluster}, without a decision. */
  static Inspection of(LocatedCluster cluster, ClusterSpec file) {
    LogbookStore.Reading reading = cluster.reading();
    Logbook logbook = reading.logbook();
    String state =
        cluster.isOff()
            ? "off"
            : reading.pause().paused()
                ? "paused"
                : logbook.halt() == Logbook.Halt.ALL
                    ? "stopped"
                    : reading.isLocked() ? "busy" : WATCHING;
    Stream<Optional<Problem>> alerts =
        cluster.isOff()
            ? Stream.of(Optional.of(off()))
            : Stream.of(reading.pause().problem(), logbook.failure());
    return new Inspection(
        state,
        Optional.empty(),
        alerts.flatMap(Optional::stream).toList(),
        OutdatedFile.finished(file, logbook),
        logbook.entries(),
        Optional.empty());
  }

  /** Whether there is an alert that a person has not caused by turning autopilot off. */
  public boolean needsAttention() {
    return !alerts.isEmpty() && !state.equals("off") && !state.equals("paused");
  }

  /** Whether none of {@code alerts} keeps a repair from running. */
  static boolean hasNoObstacle(List<Problem> alerts) {
    return alerts.stream().allMatch(alert -> alert.code() instanceof ScalingError);
  }

  static Problem off() {
    return Problem.warning(
        AutopilotError.AUTOPILOT_OFF,
        "autopilot",
        "is not enabled in the applied configuration",
        Message.of("Add the key `autopilot` to the cluster file, then run %s.", mainstay("apply")));
  }

  Inspection with(Optional<Task> next, List<Problem> problems) {
    return new Inspection(
        state, next, problems.stream().distinct().toList(), missingFromFile, history, instance);
  }

  Inspection with(Heartbeat.Instance found) {
    return new Inspection(state, task, alerts, missingFromFile, history, Optional.of(found));
  }
}
