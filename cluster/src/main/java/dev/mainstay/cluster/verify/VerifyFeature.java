package dev.mainstay.cluster.verify;

import dev.mainstay.cluster.nodes.lifecycle.NodeRequests;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.PlanTask;
import dev.mainstay.cluster.pipeline.Planning;
import dev.mainstay.cluster.pipeline.Section;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.VerifyCluster;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Step;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import java.util.List;

/** Ends each plan that adds nodes with a test of their pods. */
public final class VerifyFeature implements Feature {
  private static final String STEP = "cluster/test-pods";

  /** {@code plan} with a test that warns instead of failing. */
  public static Plan<Action> onlyWarning(Plan<Action> plan) {
    return new Plan<>(
        plan.phases().stream()
            .map(phase ->
                new Phase<>(
                    phase.path(),
                    phase.title(),
                    phase.steps().stream()
                        .map(step -> step.id().equals(STEP) ? onlyWarning(step) : step)
                        .toList()))
            .toList());
  }

  private static Step<Action> onlyWarning(Step<Action> step) {
    RunnableAction lenient =
        (context, progress) -> {
          try {
            return context.run(step, progress);
          } catch (Failure.Failed failure) {
            if (failure.code() != VerificationError.NEW_NODE_UNREACHABLE) {
              throw failure;
            }
            progress.warn(failure.text());
            return false;
          }
        };
    return new Step<>(
        step.id(), step.node(), step.reason(), step.what(), step.disrupts(), step.after(), lenient);
  }

  @Override
  public List<PlanTask> tasks() {
    return List.of(new PlanTask(Section.VERIFICATION, VerifyFeature::plan).repairsNothing());
  }

  private static void plan(Planning plan) {
    List<NodeSpec> joining =
        plan.facts().reachable(plan.spec().nodes()).stream()
            .filter(node -> !plan.facts().isProvisioned(node))
            .toList();
    // A rebuilt cluster has the Nodes of its backup, which are not connected yet.
    if (!joining.isEmpty()
        && plan.draft().has(VerifyCluster.ID)
        && plan.input().get(NodeRequests.class).rebuild().isEmpty()) {
      plan.draft()
          .add(
              VerifyCluster.ID,
              Steps.onCluster(
                  STEP,
                  StepReason.CLUSTER_CHANGED,
                  "start a test pod on each new node, and check that it can be reached",
                  plan.draft().ids(VerifyCluster.ID),
                  new ProveJoins(joining)));
    }
  }
}
