package dev.mainstay.cluster.health.cloud;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterApi.KubeNode;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.model.AddonSource;
import dev.mainstay.model.CloudProvider;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.util.List;
import java.util.Optional;

/**
 * The state of Nodes in a cluster with {@code cloudProvider: external}. Each Node registers with a
 * taint that keeps most pods away, CoreDNS among them, until the cloud controller manager removes
 * it.
 */
public final class CloudNodes {
  /** The key of that taint. */
  public static final String TAINT = "node.cloudprovider.kubernetes.io/uninitialized";

  /** How to find out why the controller does not initialize a Node. */
  public static final String ADVICE =
      "Check the log of the cloud controller manager. It must find the machine by the node's"
          + " `providerID` or by its Kubernetes name, and the machine must have the node's"
          + " `address`.";

  /** Gives the kubelet its address whenever it starts. */
  public static final String NODE_IP_SCRIPT = "/etc/mainstay/node-ip.sh";

  private CloudNodes() {}

  public static boolean areUsed(ClusterSpec spec) {
    return spec.cloudProvider() == CloudProvider.EXTERNAL;
  }

  /** Whether the Node still has the taint, with any effect. */
  public static boolean isUninitialized(KubeNode node) {
    return node.marks().taints().orElse(List.of()).stream()
        .anyMatch(taint -> taint.startsWith(TAINT));
  }

  /** Whether an add-on of the cluster file may be the controller. */
  public static boolean expectsController(ClusterSpec spec) {
    return areUsed(spec)
        && spec.addons().stream()
            .anyMatch(addon ->
                addon.builtIn().isEmpty() && !(addon.source() instanceof AddonSource.None));
  }

  /**
   * Whether the taint keeps pods away from every node. Steps before the add-ons must not wait for
   * pods then. The nodes of a running cluster stay schedulable when it gets a cloud provider.
   */
  public static boolean blockPods(ClusterSpec spec, ClusterFacts facts) {
    return haveNoController(spec, facts) && facts.api().map(CloudNodes::blockPods).orElse(true);
  }

  public static boolean blockPods(ClusterApi api) {
    return api.nodes().stream()
        .allMatch(node ->
            node.marks().taints().orElse(List.of()).stream()
                .anyMatch(taint -> taint.startsWith(TAINT) && taint.endsWith(":NoSchedule")));
  }

  /** Whether no controller has initialized a node yet. */
  public static boolean haveNoController(ClusterSpec spec, ClusterFacts facts) {
    return facts
        .api()
        .map(api -> haveNoController(spec, api))
        .orElse(areUsed(spec) && !facts.clusterExists());
  }

  private static boolean haveNoController(ClusterSpec spec, ClusterApi api) {
    return areUsed(spec) && api.nodes().stream().allMatch(CloudNodes::isUninitialized);
  }

  /**
   * Whether the controller is absent and left to the user, so that a run may succeed without it.
   */
  public static boolean awaitUser(ClusterSpec spec, ClusterApi api) {
    return haveNoController(spec, api) && !expectsController(spec);
  }

  /** Whether the cluster was last applied with another value of {@code cloudProvider}. */
  public static boolean isSwitched(ClusterSpec spec, ClusterFacts facts) {
    return facts
        .recorded()
        .filter(before -> before.cloudProvider() != spec.cloudProvider())
        .isPresent();
  }

  /** What to tell the user while the controller is left to them. */
  public static Optional<Problem> problem(ClusterSpec spec, ClusterFacts facts) {
    if (!haveNoController(spec, facts) || expectsController(spec)) {
      return Optional.empty();
    }
    return Optional.of(
        Problem.error(
            CloudError.CLOUD_CONTROLLER_MISSING,
            "cloudProvider",
            "nodes stay uninitialized until a cloud controller manager runs"
                + (blockPods(spec, facts)
                    ? ", so CoreDNS and the built-in add-ons cannot start"
                    : ""),
            Message.of(
                "List your provider's controller under `addons` in the cluster file, or install it"
                    + " with kubectl or Helm. Then run %s.",
                mainstay("apply"))));
  }

  /** Throws {@link Failure.Refused} if a Node that stays has another provider ID than the file. */
  public static void refuseOtherProviderIds(ClusterSpec spec, ClusterFacts facts) {
    for (NodeSpec node : spec.nodes()) {
      String wanted = node.providerId().orElse("");
      String actual = facts.kubeNode(spec, node).map(KubeNode::providerId).orElse("");
      if (!wanted.isEmpty()
          && !actual.isEmpty()
          && !wanted.equals(actual)
          && facts.isNode(node)
          && !facts.isLeaving(node)) {
        throw new Failure.Refused(
            CloudError.PROVIDER_ID_IMMUTABLE,
            "%s has the provider ID %s, which Kubernetes does not allow to change to %s"
                .formatted(node.name(), actual, wanted),
            Message.of(
                "Nothing was changed. Restore the previous `providerID`. To use the new ID, delete"
                    + " the node from the cluster file and run %s. Then add it again.",
                mainstay("apply --remove " + node.name())));
      }
    }
  }
}
