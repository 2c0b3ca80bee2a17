package dev.mainstay.cluster.network.policies;

import dev.mainstay.cluster.nodes.lifecycle.NodeRequests;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.Milestone;
import dev.mainstay.cluster.pipeline.ObjectGroup;
import dev.mainstay.cluster.pipeline.PlanInput;
import dev.mainstay.cluster.pipeline.PlanTask;
import dev.mainstay.cluster.pipeline.Planning;
import dev.mainstay.cluster.pipeline.Section;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import java.util.List;

/** The {@code network.policies} key: enforces NetworkPolicies with flannel. */
public final class PoliciesFeature implements Feature {
  @Override
  public List<Problem> preflight(Hosts hosts, ClusterState cluster, Purpose purpose)
      throws InterruptedException {
    return new CheckKernel(hosts).check(cluster.spec(), cluster.facts());
  }

  @Override
  public List<Problem> warnings(PlanInput input) {
    return PolicyHealth.conflict(input.spec(), input.facts()).stream().toList();
  }

  @Override
  public List<ObjectGroup> objects(ClusterSpec spec) {
    return spec.network().hasPolicyController() ? List.of(new PolicyObjects()) : List.of();
  }

  @Override
  public List<PlanTask> tasks() {
    return List.of(
        new PlanTask(Section.WORKLOADS, PoliciesFeature::plan)
            // A rebuilt cluster has the controller of its backup until the next apply.
            .when(plan -> plan.input().get(NodeRequests.class).rebuild().isEmpty())
            .reportedAs(PolicyError.POLICIES_NOT_ENFORCED, PolicyError.POLICY_RULES_LEFT)
            .phase(PlanPolicies.PHASE, PlanPolicies.TITLE));
  }

  private static void plan(Planning plan) {
    new PlanPolicies(plan.spec(), plan.facts(), plan.input().bundle(), plan.draft())
        .plan(
            plan.after(
                Milestone.HOSTS_PREPARED,
                Milestone.API_AVAILABLE,
                Milestone.OBJECTS_RESTORED,
                Milestone.NODES_UPDATED,
                Milestone.NETWORK_APPLIED));
  }

  @Override
  public List<Problem> assess(ClusterState cluster) {
    return PolicyHealth.problems(cluster.spec(), cluster.facts());
  }
}
