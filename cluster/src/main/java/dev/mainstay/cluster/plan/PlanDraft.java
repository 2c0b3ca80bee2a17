package dev.mainstay.cluster.plan;

import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Reason;
import dev.mainstay.engine.Step;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Mutable: a plan under construction, with its steps grouped by phase path. */
public final class PlanDraft {
  private final Map<String, List<Step<Action>>> phases = new HashMap<>();
  private final Map<String, String> titles = new LinkedHashMap<>();
  private final Set<String> ids = new HashSet<>();
  private final Map<String, Set<String>> idsByNode = new HashMap<>();

  /** The id of the step that {@code phase} has for {@code node}. */
  public static String id(String phase, NodeSpec node) {
    return phase + "/" + node.name();
  }

  /** Adds {@code step} at the end of {@code phase} and returns its id. */
  public String add(String phase, Step<Action> step) {
    phases.computeIfAbsent(phase, _ -> new ArrayList<>()).add(step);
    ids.add(step.id());
    idsByNode.computeIfAbsent(step.node(), _ -> new HashSet<>()).add(step.id());
    return step.id();
  }

  /** Adds the step of {@code node} to {@code phase}, and returns its ID. */
  public String add(
      String phase,
      NodeSpec node,
      Reason reason,
      String what,
      Disruption disrupts,
      Set<String> after,
      Action action) {
    return add(phase, Steps.onNode(phase, node, reason, what, disrupts, after, action));
  }

  /** Adds {@code steps} at the end of {@code phase}. */
  public void addAll(String phase, List<Step<Action>> steps) {
    steps.forEach(step -> add(phase, step));
  }

  /** Shows the phase {@code path} after those that are already shown. */
  public void show(String path, String title) {
    titles.put(path, title);
  }

  /** The steps of {@code phase} so far, in their order; may be empty. */
  public List<Step<Action>> steps(String phase) {
    return List.copyOf(phases.getOrDefault(phase, List.of()));
  }

  /** The ids of the steps of {@code phase} so far. */
  public Set<String> ids(String phase) {
    Set<String> all = new HashSet<>();
    steps(phase).forEach(step -> all.add(step.id()));
    return all;
  }

  /** The ids of the steps so far that are about {@code node}, in a new set. */
  public Set<String> ids(NodeName node) {
    return new HashSet<>(idsByNode.getOrDefault(node.value(), Set.of()));
  }

  /** The ids of all steps so far. */
  public Set<String> ids() {
    return Set.copyOf(ids);
  }

  public boolean has(String id) {
    return ids.contains(id);
  }

  /** The finished plan. */
  public Plan<Action> plan() {
    if (!titles.keySet().containsAll(phases.keySet())) {
      throw new IllegalStateException("not all of these phases are shown: " + phases.keySet());
    }
    return new Plan<>(
        titles.entrySet().stream()
            .map(phase -> new Phase<>(phase.getKey(), phase.getValue(), steps(phase.getKey())))
            .toList());
  }
}
