package dev.mainstay.cluster.addons;

import dev.mainstay.cluster.hosts.Stage;
import dev.mainstay.cluster.observe.CloudNodes;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import java.util.List;
import java.util.Set;

/**
 * Plans the wait for the cloud controller manager, which follows the installation of the add-ons.
 */
public final class PlanCloud {
  public static final String PHASE = "cluster/cloud";
  public static final String TITLE = "wait for the cloud controller manager";

  private PlanCloud() {}

  /** The reachable nodes that a controller is expected to initialize during this plan. */
  public static List<NodeSpec> awaitedNodes(ClusterSpec spec, ClusterFacts facts) {
    boolean isSwitched = CloudNodes.isSwitched(spec, facts);
    boolean hasController =
        CloudNodes.areUsed(spec) && !isSwitched && !CloudNodes.haveNoController(spec, facts);
    boolean isApiDown = facts.api().isEmpty() && facts.clusterExists();
    if (isApiDown || !(hasController || CloudNodes.expectsController(spec))) {
      return List.of();
    }
    return spec.nodes().stream()
        .filter(node -> facts.host(node.name()).isPresent())
        .filter(node ->
            isSwitched
                || facts.stage(node) != Stage.PROVISIONED
                || MarkNodes.former(spec, facts, node).isPresent()
                || facts.kubeNode(spec, node).map(CloudNodes::isUninitialized).orElse(true))
        .toList();
  }

  /** The step that waits for {@code nodes}. */
  public static Step<Action> step(List<NodeSpec> nodes, Set<String> after) {
    return new Step<>(
        PHASE + "/initialize",
        "",
        StepReason.NODE_UNINITIALIZED,
        "wait until the cloud controller manager has initialized "
            + (nodes.size() == 1 ? nodes.getFirst().name().value() : nodes.size() + " nodes"),
        Disruption.NONE,
        after,
        new AddonAction.AwaitCloudController(nodes));
  }
}
