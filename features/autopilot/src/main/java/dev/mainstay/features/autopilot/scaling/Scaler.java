package dev.mainstay.features.autopilot.scaling;

import dev.mainstay.cluster.logbook.Logbook;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Problem;
import dev.mainstay.model.autopilot.Change;
import dev.mainstay.model.file.AutopilotKeys;
import dev.mainstay.model.provider.NodeGroups;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Mutable: the rule of autopilot for scaled groups. It remembers only since when nodes are
 * unneeded, so a restart merely delays their removal.
 */
public final class Scaler {
  private static final Duration LONGEST_INTERVAL = Duration.ofMinutes(1);

  private final Map<NodeName, Instant> unneededSince = new HashMap<>();
  private Object lastSubject = "";
  private Instant nextAssessment = Instant.MIN;
  private Needs last = Needs.NONE;

  /** One of the two actions may run next. */
  public record Needs(List<Change> growth, List<Change> removal, List<Problem> alerts) {
    public static final Needs NONE = new Needs(List.of(), List.of(), List.of());
  }

  /** Whether {@code spec} has groups that autopilot scales. */
  public static boolean isOn(ClusterSpec spec) {
    return spec.get(AutopilotKeys.AUTOPILOT).scale().isPresent()
        && !NodeGroups.scaled(spec).isEmpty();
  }

  /** A failed query becomes an alert, so that it holds up no other rule. */
  public Needs next(ClusterSpec spec, Logbook logbook, Load load, Instant now)
      throws InterruptedException {
    if (!isOn(spec)) {
      return Needs.NONE;
    }
    try {
      Object subject = List.of(logbook.sequence(), load.unschedulable());
      boolean isIdle = last.growth().isEmpty() && last.removal().isEmpty();
      if (!isIdle || !subject.equals(lastSubject) || !now.isBefore(nextAssessment)) {
        Duration downAfter = spec.get(AutopilotKeys.AUTOPILOT).scale().orElseThrow().downAfter();
        last = decide(Assessment.of(spec, logbook, load, now), downAfter, now);
        lastSubject = subject;
        nextAssessment =
            now.plus(Collections.min(List.of(LONGEST_INTERVAL, downAfter.dividedBy(4))));
      }
      return last;
    } catch (Failure unknown) {
      unneededSince.clear();
      lastSubject = "";
      return new Needs(
          List.of(),
          List.of(),
          List.of(
              Problem.warning(
                  unknown.code(), "autopilot.scale", unknown.what(), unknown.remedy())));
    }
  }

  private Needs decide(Assessment assessment, Duration downAfter, Instant now) {
    // After a pause or a long run, nobody knows whether the nodes were needed in between.
    if (now.isAfter(nextAssessment.plus(downAfter).plus(LONGEST_INTERVAL))) {
      unneededSince.clear();
    }
    List<NodeName> unneeded =
        assessment.unneeded().stream().map(Assessment.Unneeded::name).toList();
    unneededSince.keySet().retainAll(unneeded);
    unneeded.forEach(name -> unneededSince.putIfAbsent(name, now));
    Stream<Change> due =
        assessment.unneeded().stream()
            .filter(node ->
                !node.isPaid()
                    && !now.isBefore(unneededSince.getOrDefault(node.name(), now).plus(downAfter)))
            .map(node -> Change.shrink(node.name()));
    return new Needs(
        assessment.growth(),
        Stream.concat(assessment.leaving().stream(), due).limit(1).toList(),
        assessment.problems().stream().filter(problem -> !problem.code().isRoutine()).toList());
  }
}
