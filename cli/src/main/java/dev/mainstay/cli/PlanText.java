package dev.mainstay.cli;

import dev.mainstay.cluster.changes.Changes;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Step;
import dev.mainstay.model.Problem;
import dev.mainstay.model.ProblemSummary;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** A plan as people read it before they agree. */
final class PlanText {
  private static final int MAX_STEPS_LISTED = 50;

  private PlanText() {}

  /** What is said where {@code changes} have no steps in the phases {@code only}; none: in all. */
  static String nothing(Changes changes, List<String> only) {
    boolean allReached = changes.unreachable().isEmpty();
    if (!only.isEmpty()) {
      return "nothing to do in "
          + String.join(", ", only)
          + (allReached ? "" : " on the hosts that answer")
          + "; mainstay plan shows all of it";
    }
    return allReached && changes.leavesChangesByHand()
        ? "no steps, but nodes differ from the file: apply leaves what was changed by hand"
        : nothing(allReached);
  }

  /** What is said of an empty plan; {@code allReached} where it is made of all hosts. */
  static String nothing(boolean allReached) {
    return allReached
        ? "nothing to do: the cluster is what the file says"
        : "nothing to do on the hosts that answer; what the others need is not known\n"
            + "    where a machine is gone for good: write another one's address at its name, then"
            + " mainstay apply --replace NAME";
  }

  /**
   * The text of {@code plan}.
   *
   * @param usual how long steps took before, by kind; told of those that disturb something
   */
  static String of(Plan<Action> plan, Map<String, Duration> usual) {
    return of(plan, usual, true);
  }

  /** The same; without {@code everyStep}, a step that many nodes have alike is shown once. */
  static String of(Plan<Action> plan, Map<String, Duration> usual, boolean everyStep) {
    StringBuilder text = new StringBuilder();
    for (Phase<Action> phase : plan.phases()) {
      text.append(phase.path()).append("  (").append(phase.title()).append(")\n");
      boolean isSummary = !everyStep && phase.steps().size() > MAX_STEPS_LISTED;
      Map<String, List<Step<Action>>> alike = new LinkedHashMap<>();
      for (Step<Action> step : phase.steps()) {
        String key = isSummary && !step.node().isEmpty() ? line(step, usual) : step.id();
        alike.computeIfAbsent(key, _ -> new ArrayList<>()).add(step);
      }
      for (List<Step<Action>> steps : alike.values()) {
        String who =
            steps.size() == 1
                ? steps.getFirst().node()
                : ProblemSummary.hosts(steps.stream().map(Step::node).toList());
        text.append("  ")
            .append(who.isEmpty() ? "" : who + ": ")
            .append(line(steps.getFirst(), usual));
      }
    }
    int steps = plan.steps().size();
    text.append(steps == 0 ? nothing(true) + "\n" : steps + (steps == 1 ? " step\n" : " steps\n"));
    return text.toString();
  }

  private static String line(Step<Action> step, Map<String, Duration> usual) {
    String disrupts =
        step.disrupts() == Disruption.NONE
            ? ""
            : ", disrupts: " + step.disrupts().word() + before(step, usual);
    return step.what() + "  [" + step.reason().name() + disrupts + "]\n";
  }

  /** Prints the warnings of {@code changes} and the hosts that could not be reached. */
  static void printWarnings(Changes changes, GlobalOptions options, PrintStream err) {
    options.shown(changes.warnings()).forEach(err::println);
    List<Problem> unreachable = new ArrayList<>();
    new TreeMap<>(changes.unreachable())
        .forEach(
            (node, why) -> unreachable.add(Problem.error(node.value(), why.what(), why.advice())));
    List<Problem> summary = options.shown(unreachable);
    if (summary.size() < unreachable.size()) {
      summary.forEach(err::println);
    } else {
      changes.unreachable().values().forEach(failure -> err.println(failure.text()));
    }
  }

  private static String before(Step<Action> step, Map<String, Duration> usual) {
    Duration took = usual.get(step.kind());
    return took == null
        ? ""
        : String.format(Locale.ROOT, ", usually takes %.1f s", took.toMillis() / 1000.0);
  }
}
