package dev.mainstay.cli.text;

import dev.mainstay.cluster.plan.Action;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ProblemSummary;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** A plan as text, for a person to review. */
public final class PlanText {
  private static final int MAX_STEPS_LISTED = 50;

  private PlanText() {}

  /**
   * The text of {@code plan}, without a line break at the end.
   *
   * @param pools the pool of each node that has one, by node name
   * @param usual the durations of earlier steps by kind, which are shown for disruptive steps
   * @param everyStep if false, a step that the nodes of a pool or many nodes have in common is
   *     shown once
   */
  public static String of(
      Plan<Action> plan,
      Map<String, String> pools,
      Map<String, Duration> usual,
      boolean everyStep) {
    StringBuilder text = new StringBuilder();
    for (Phase<Action> phase : plan.phases()) {
      text.append(phase.path()).append("  (").append(phase.title()).append(")\n");
      boolean isSummary = !everyStep && phase.steps().size() > MAX_STEPS_LISTED;
      Map<String, List<Step<Action>>> alike = new LinkedHashMap<>();
      for (Step<Action> step : phase.steps()) {
        String pool = pools.getOrDefault(step.node(), "");
        boolean isGrouped =
            (isSummary && !step.node().isEmpty()) || (!everyStep && !pool.isEmpty());
        String key = isGrouped ? pool + " " + line(step, usual) + step.action().diff() : step.id();
        alike.computeIfAbsent(key, _ -> new ArrayList<>()).add(step);
      }
      for (List<Step<Action>> steps : alike.values()) {
        String who =
            steps.size() == 1
                ? steps.getFirst().node()
                : ProblemSummary.hosts(steps.stream().map(Step::node).toList());
        String pool = pools.get(steps.getFirst().node());
        if (pool != null) {
          who = "pool " + pool + " (" + who + ")";
        }
        text.append("  ")
            .append(who.isEmpty() ? "" : who + ": ")
            .append(line(steps.getFirst(), usual));
        steps
            .getFirst()
            .action()
            .diff()
            .forEach(line -> text.append("      ").append(line).append('\n'));
      }
    }
    return text + Counts.of(plan.steps().size(), "step");
  }

  private static String line(Step<Action> step, Map<String, Duration> usual) {
    String disrupts =
        step.disrupts() == Disruption.NONE
            ? ""
            : ", disrupts: " + step.disrupts().word() + before(step, usual);
    return step.what() + "  [" + step.reason().name() + disrupts + "]\n";
  }

  private static String before(Step<Action> step, Map<String, Duration> usual) {
    Duration took = usual.get(step.kind());
    return took == null
        ? ""
        : String.format(Locale.ROOT, ", usually takes %.1f s", took.toMillis() / 1000.0);
  }
}
