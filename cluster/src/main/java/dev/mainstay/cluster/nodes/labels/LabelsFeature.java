package dev.mainstay.cluster.nodes.labels;

import static dev.mainstay.cluster.pipeline.Milestone.API_AVAILABLE;
import static dev.mainstay.cluster.pipeline.Milestone.API_CONFIGURED;
import static dev.mainstay.cluster.pipeline.Milestone.SETTINGS_STORED;

import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.PlanTask;
import dev.mainstay.cluster.pipeline.Planning;
import dev.mainstay.cluster.pipeline.Section;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The keys {@code labels}, {@code annotations} and {@code taints} of nodes. */
public final class LabelsFeature implements Feature {
  @Override
  public List<String> paths() {
    return List.of(SavedLabels.PATH);
  }

  @Override
  public List<PlanTask> tasks() {
    return List.of(PlanTask.throughApi(Section.CLUSTER_SETTINGS, LabelsFeature::plan));
  }

  @Override
  public List<Problem> assess(ClusterState cluster) {
    return MasterZones.problems(cluster.spec(), cluster.facts());
  }

  /**
   * Only this plan knows what a node inherits from its former Node. That step therefore waits for
   * no other node, whose steps may fail.
   */
  private static void plan(Planning plan) {
    ClusterSpec spec = plan.spec();
    ClusterFacts facts = plan.facts();
    Set<String> all = plan.draft().ids();
    List<String> others = new ArrayList<>();
    for (NodeSpec node : spec.nodes()) {
      restoreSaved(plan, node);
      List<String> changes = LabelChanges.changes(spec, facts, node, facts.recorded());
      if (LabelChanges.former(spec, facts, node).isPresent() && !changes.isEmpty()) {
        Set<String> after = plan.after(API_AVAILABLE, SETTINGS_STORED);
        after.addAll(plan.draft().ids(node.name()));
        add(plan, node.name().value(), changes, after);
      } else {
        others.addAll(changes);
      }
    }
    if (!others.isEmpty()) {
      add(plan, "", others, all);
    }
  }

  private static void restoreSaved(Planning plan, NodeSpec node) {
    ClusterFacts facts = plan.facts();
    // A node must not be able to choose its own labels, so the file counts only during a role
    // change.
    boolean isResumed =
        facts.hostMatches(node, host -> host.installed().hasFile(SavedLabels.PATH))
            && facts.recordedInOtherRole(node).isPresent();
    if (facts.changesRole(node) || isResumed) {
      Set<String> after = plan.after(API_AVAILABLE, SETTINGS_STORED);
      after.addAll(plan.draft().ids(node.name()));
      Step<Action> step =
          Steps.onNode(
              Planning.API_PHASE + "/saved-labels",
              node,
              StepReason.ROLE_CHANGED,
              "restore the saved labels",
              Disruption.NONE,
              after,
              new SavedLabels(node));
      plan.reach(API_CONFIGURED, Set.of(plan.draft().add(Planning.API_PHASE, step)));
    }
  }

  private static void add(Planning plan, String node, List<String> changes, Set<String> after) {
    Step<Action> step =
        new Step<>(
            Planning.API_PHASE + "/labels" + (node.isEmpty() ? "" : "/" + node),
            node,
            StepReason.LABELS_DIFFER,
            "change labels, annotations and taints: "
                + String.join(" ", changes).replace(" --", ";").replaceFirst(";$", ""),
            Disruption.NONE,
            after,
            new ChangeLabels(changes));
    plan.reach(API_CONFIGURED, Set.of(plan.draft().add(Planning.API_PHASE, step)));
  }
}
