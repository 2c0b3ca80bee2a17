package dev.mainstay.cluster.nodes.cloud;

import dev.mainstay.cluster.certificates.serving.ApproveRequests;
import dev.mainstay.cluster.certificates.serving.ServingRequests;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.health.cloud.CloudError;
import dev.mainstay.cluster.health.cloud.CloudNodes;
import dev.mainstay.cluster.nodes.labels.LabelChanges;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.NodeFiles;
import dev.mainstay.cluster.pipeline.PlanInput;
import dev.mainstay.cluster.pipeline.PlanTask;
import dev.mainstay.cluster.pipeline.Planning;
import dev.mainstay.cluster.pipeline.Section;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.Autonomy;
import dev.mainstay.cluster.plan.ClusterReason;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.util.List;
import java.util.Set;

/** The {@code cloudProvider} key: waits for the controller after the add-ons are installed. */
public final class CloudFeature implements Feature {
  private static final String PHASE = "cluster/cloud";

  private enum Why implements ClusterReason {
    NODE_UNINITIALIZED;

    @Override
    public Autonomy autonomy() {
      return Autonomy.ALWAYS;
    }
  }

  @Override
  public List<String> paths() {
    return List.of(CloudNodes.NODE_IP_SCRIPT);
  }

  @Override
  public NodeFiles files(ClusterSpec spec) {
    String path = CloudNodes.NODE_IP_SCRIPT;
    return CloudNodes.areUsed(spec)
        ? (_, _) -> List.of(new HostFile(path, "755", Scripts.onHost("nodes/cloud/node-ip")))
        : (_, host) -> host.installed().hasFile(path) ? List.of(HostFile.absent(path)) : List.of();
  }

  @Override
  public void validate(ClusterState cluster) {
    CloudNodes.refuseOtherProviderIds(cluster.spec(), cluster.facts());
  }

  @Override
  public List<Problem> warnings(PlanInput input) {
    return CloudNodes.problem(input.spec(), input.facts()).stream().toList();
  }

  @Override
  public List<Problem> assess(ClusterState cluster) {
    return cluster
        .facts()
        .api()
        .flatMap(_ -> CloudNodes.problem(cluster.spec(), cluster.facts()))
        .stream()
        .toList();
  }

  @Override
  public List<PlanTask> tasks() {
    return List.of(
        new PlanTask(Section.WORKLOADS, CloudFeature::plan)
            .reportedAs(CloudError.NODE_UNINITIALIZED)
            .phase(PHASE, "wait for the cloud controller manager"));
  }

  private static void plan(Planning plan) {
    List<NodeSpec> nodes = awaitedNodes(plan.spec(), plan.facts());
    if (nodes.isEmpty()) {
      return;
    }
    String initialized = plan.draft().add(PHASE, step(nodes, plan.draft().ids()));
    // The controller may add addresses to a Node, whose kubelet then requests another certificate.
    if (ServingRequests.areEnabled(plan.spec())) {
      Step<Action> approval =
          new ApproveRequests(new ServingRequests(plan.spec(), plan.facts()), nodes)
              .step(
                  PHASE + "/certificates",
                  "approve kubelet serving certificates for the names and addresses that the"
                      + " controller has added");
      plan.draft().add(PHASE, approval.alsoAfter(Set.of(initialized)));
    }
  }

  /** The reachable nodes that a controller is expected to initialize during this plan. */
  private static List<NodeSpec> awaitedNodes(ClusterSpec spec, ClusterFacts facts) {
    boolean isSwitched = CloudNodes.isSwitched(spec, facts);
    boolean hasController =
        CloudNodes.areUsed(spec) && !isSwitched && !CloudNodes.haveNoController(spec, facts);
    boolean isApiDown = facts.api().isEmpty() && facts.clusterExists();
    if (isApiDown || !(hasController || CloudNodes.expectsController(spec))) {
      return List.of();
    }
    return facts.reachable(spec.nodes()).stream()
        .filter(node ->
            isSwitched
                || facts.stage(node) != Stage.PROVISIONED
                || LabelChanges.former(spec, facts, node).isPresent()
                || facts.kubeNode(spec, node).map(CloudNodes::isUninitialized).orElse(true))
        .toList();
  }

  /** The step that waits for {@code nodes}. */
  private static Step<Action> step(List<NodeSpec> nodes, Set<String> after) {
    return Steps.onCluster(
        PHASE + "/initialize",
        Why.NODE_UNINITIALIZED,
        "wait until the cloud controller manager has initialized "
            + (nodes.size() == 1 ? nodes.getFirst().name().value() : nodes.size() + " nodes"),
        after,
        new AwaitCloudController(nodes));
  }
}
