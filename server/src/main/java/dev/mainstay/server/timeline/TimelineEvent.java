package dev.mainstay.server.timeline;

import dev.mainstay.cluster.history.Failover;
import dev.mainstay.cluster.history.RunRecord;
import dev.mainstay.features.volumes.LossPolicy;
import dev.mainstay.server.runs.Run;
import dev.mainstay.server.runs.RunKind;
import dev.mainstay.server.runs.RunState;
import dev.mainstay.server.storage.Words;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One entry of a timeline. Viewers can read it, so it never quotes a log. It is a stored format.
 *
 * @param state a health, the state of a run, or one of {@code started}, {@code fault}, {@code
 *     recovery} and {@code alert}
 * @param node the node that a failover is about
 * @param by who started a run, or the nodes that saw a failover
 * @param run the number of a run of this server
 * @param causes the root causes that a check found, each as {@code WHERE: WHAT}; earlier versions
 *     stored only the first one, as the detail
 * @param approvedBy who approved the plan of a run of this server
 */
public record TimelineEvent(
    Instant at,
    Kind kind,
    String state,
    String what,
    String detail,
    Optional<String> node,
    List<String> by,
    Optional<Long> run,
    Optional<List<String>> causes,
    Optional<String> approvedBy) {
  private static final Pattern LOST_NODE = Pattern.compile(" after the loss of ([a-z0-9-]+)");

  /** The topic of an event. */
  public enum Kind {
    HEALTH,
    FAILOVER,
    AUTOPILOT,
    RUN
  }

  /** Something that the server has noticed. */
  public static TimelineEvent of(Instant at, Kind kind, String state, String what, String detail) {
    return new TimelineEvent(
        at,
        kind,
        state,
        what,
        detail,
        Optional.empty(),
        List.of(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  /** A check whose health or causes differ from those of the previous check. */
  public static TimelineEvent ofCheck(
      Instant at, String health, String what, String detail, List<String> causes) {
    return new TimelineEvent(
        at,
        Kind.HEALTH,
        health,
        what,
        detail,
        Optional.empty(),
        List.of(),
        Optional.empty(),
        Optional.of(causes).filter(_ -> !causes.isEmpty()),
        Optional.empty());
  }

  /** {@code steps} says what the run has chosen; it may be empty. */
  static TimelineEvent of(Run run, String steps) {
    boolean isAutopilot = run.request().kind() == RunKind.AUTOPILOT;
    return new TimelineEvent(
        run.startedAt().orElseThrow(),
        isAutopilot ? Kind.AUTOPILOT : Kind.RUN,
        Words.of(run.state()),
        run.request().kind().title(),
        Stream.of(run.request().options(), steps, run.reason())
            .filter(text -> !text.isEmpty())
            .collect(Collectors.joining(": ")),
        Optional.empty(),
        isAutopilot ? List.of() : List.of(run.requestedBy()),
        Optional.of(run.number()),
        Optional.empty(),
        run.reviewer());
  }

  static TimelineEvent of(RunRecord run) {
    String state =
        switch (run.outcome()) {
          case "" -> "started";
          case "done" -> Words.of(RunState.SUCCEEDED);
          case "interrupted" -> Words.of(RunState.STOPPED);
          default -> Words.of(RunState.FAILED);
        };
    return new TimelineEvent(
        Instant.ofEpochMilli(run.startedAt()),
        run.command().equals("autopilot") ? Kind.AUTOPILOT : Kind.RUN,
        state,
        title(run),
        run.detail(),
        Optional.empty(),
        List.of(run.owner()),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  /** An apply or autopilot records what it has done with the volumes of a lost node. */
  private static String title(RunRecord run) {
    if (!run.owner().equals(LossPolicy.ANNOTATION)) {
      return "Command line: mainstay " + run.command();
    }
    return run.command().equals("volumes discard")
        ? "Discard the volumes of a lost node"
        : "Restore a volume of a lost node";
  }

  /** The short name of the lost node, if this event says what happened to its volumes. */
  Optional<String> lostNode() {
    return by.contains(LossPolicy.ANNOTATION)
        ? LOST_NODE.matcher(detail).results().map(match -> match.group(1)).findFirst()
        : Optional.empty();
  }

  static TimelineEvent of(Failover failover, String observer) {
    return new TimelineEvent(
        failover.at(),
        Kind.FAILOVER,
        failover.isRecovery() ? "recovery" : "fault",
        failover.what(),
        "",
        Optional.of(failover.node()),
        List.of(observer),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  TimelineEvent alsoSeenBy(List<String> others) {
    return new TimelineEvent(
        at,
        kind,
        state,
        what,
        detail,
        node,
        Stream.concat(by.stream(), others.stream()).distinct().sorted().toList(),
        run,
        causes,
        approvedBy);
  }

  boolean isFault() {
    return state.equals("fault");
  }
}
