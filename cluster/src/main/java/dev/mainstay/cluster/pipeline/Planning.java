package dev.mainstay.cluster.pipeline;

import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.PlanDraft;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Reason;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** Mutable: a plan under construction, with the steps that reach each milestone. */
public final class Planning {
  /** The phase that the changes to the cluster's own API objects share. */
  public static final String API_PHASE = "cluster/addons";

  private final PlanInput input;
  private final PlanDraft draft = new PlanDraft();
  private final Map<Milestone, Set<String>> reached = new EnumMap<>(Milestone.class);
  private final Set<Milestone> awaitedEarlier = EnumSet.noneOf(Milestone.class);
  private final Set<Milestone> awaitedNow = EnumSet.noneOf(Milestone.class);
  private final Map<Class<?>, Object> shared = new HashMap<>();

  private Planning(PlanInput input) {
    this.input = input;
  }

  /** The plan of {@code tasks}, which are planned in their order. */
  public static Plan<Action> run(List<PlanTask> tasks, PlanInput input) {
    Planning plan = new Planning(input);
    for (PlanTask task : tasks) {
      task.addTo(plan);
      plan.awaitedEarlier.addAll(plan.awaitedNow);
      plan.awaitedNow.clear();
    }
    return plan.draft.plan();
  }

  public PlanInput input() {
    return input;
  }

  public ClusterSpec spec() {
    return input.spec();
  }

  public ClusterFacts facts() {
    return input.facts();
  }

  public PlanDraft draft() {
    return draft;
  }

  /**
   * The IDs of the steps that reach these milestones, in a new set. It is empty if the cluster has
   * already reached them.
   */
  public Set<String> after(Milestone... milestones) {
    Set<String> ids = new HashSet<>();
    for (Milestone milestone : milestones) {
      ids.addAll(await(milestone));
    }
    return ids;
  }

  /** The same, limited to the steps of {@code node}. */
  public Set<String> after(NodeSpec node, Milestone milestone) {
    Set<String> ids = draft.ids(node.name());
    ids.retainAll(await(milestone));
    return ids;
  }

  private Set<String> await(Milestone milestone) {
    awaitedNow.add(milestone);
    return reached.getOrDefault(milestone, Set.of());
  }

  /**
   * Makes these steps contribute to {@code milestone}.
   *
   * @throws IllegalStateException if an earlier task has waited for the milestone, and would miss
   *     these steps. A task may extend a milestone that it waits for itself, as in a chain of
   *     restarts.
   */
  public void reach(Milestone milestone, Set<String> ids) {
    if (awaitedEarlier.contains(milestone) && !awaitedNow.contains(milestone)) {
      throw new IllegalStateException("an earlier task has already waited for " + milestone);
    }
    reached.computeIfAbsent(milestone, _ -> new HashSet<>()).addAll(ids);
  }

  /** Adds a step that waits for all earlier ones, and returns its ID. */
  public String addLast(String phase, Step<Action> step) {
    return draft.add(phase, step.alsoAfter(draft.ids()));
  }

  /** Adds a step to {@link #API_PHASE}, and returns its ID. */
  public String addApiStep(
      String name, Reason reason, String what, Set<String> after, Action action) {
    return draft.add(
        API_PHASE, Steps.onCluster(API_PHASE + "/" + name, reason, what, after, action));
  }

  /** The steps after which the API responds, and no running node is still to be changed. */
  public Set<String> afterNodeUpdates() {
    return after(
        Milestone.API_AVAILABLE,
        Milestone.OBJECTS_RESTORED,
        Milestone.SETTINGS_STORED,
        Milestone.NODES_UPDATED);
  }

  /** Whether the objects in the API were observed, or the cluster is new. */
  public boolean knowsApi() {
    return (facts().api().isPresent() || !facts().anyHost(HostFacts::isProvisioned))
        && await(Milestone.API_RESTORED).isEmpty();
  }

  /** The one instance of {@code type} in this plan, for state that several tasks share. */
  public <T> T shared(Class<T> type, Function<Planning, T> create) {
    return type.cast(shared.computeIfAbsent(type, _ -> create.apply(this)));
  }
}
