package dev.mainstay.cluster.status;

import dev.mainstay.cluster.health.ClusterHealth;
import dev.mainstay.cluster.health.StatusError;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.NodeFiles;
import dev.mainstay.cluster.pipeline.PlanInput;
import dev.mainstay.cluster.pipeline.PlanTask;
import dev.mainstay.cluster.pipeline.Planning;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Problem;
import java.util.ArrayList;
import java.util.List;

/** Reports the steps that a plan would have, for the tasks without a check of their own. Pure. */
public final class PendingRepairs {
  private PendingRepairs() {}

  /**
   * Empty while a node is unreachable or has not joined, because most steps would then only follow
   * from that.
   */
  public static List<Problem> of(List<PlanTask> tasks, ClusterState cluster, NodeFiles files) {
    ClusterSpec spec = cluster.spec();
    ClusterFacts facts = cluster.facts();
    if (facts.api().isEmpty()
        || !spec.nodes().stream()
            .allMatch(
                node -> facts.isProvisioned(node) && facts.kubeNode(spec, node).isPresent())) {
      return List.of();
    }
    PlanInput input = PlanInput.ofStatus(cluster, files);
    List<Problem> problems = new ArrayList<>();
    for (PlanTask task : tasks.stream().filter(PlanTask::isRunByStatus).toList()) {
      try {
        for (Step<Action> step : Planning.run(List.of(task), input).steps()) {
          problems.add(
              Problem.warning(
                  StatusError.CONFIGURATION_DRIFT,
                  step.node().isEmpty() ? spec.name().value() : step.node(),
                  "an apply would " + step.what(),
                  ClusterHealth.REPAIR));
        }
      } catch (Failure refused) {
        problems.add(refused.asProblem().asWarning());
      }
    }
    return problems;
  }
}
