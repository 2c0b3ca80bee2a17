package dev.mainstay.cluster.health;

import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.health.cloud.CloudError;
import dev.mainstay.cluster.health.cloud.CloudNodes;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.util.Optional;

/**
 * What a Node may wait for after it has joined: a pod network or a cloud controller manager, which
 * add-ons can provide.
 */
public final class NodeStartup {
  private NodeStartup() {}

  /** Whether no node can run ordinary pods before the add-ons are installed. */
  public static boolean blocksPods(ClusterSpec spec, ClusterFacts facts) {
    return MissingNetwork.isAbsent(spec, facts) || CloudNodes.blockPods(spec, facts);
  }

  /** Whether the add-ons of the cluster file may provide all that the nodes wait for. */
  public static boolean mayFinishWithAddons(ClusterSpec spec, ClusterFacts facts) {
    return MissingNetwork.mayComeWithAddons(spec) && CloudNodes.problem(spec, facts).isEmpty();
  }

  /** Whether the nodes need an add-on that cannot wait for the end of an upgrade. */
  public static boolean needsAddonNow(ClusterSpec spec, ClusterFacts facts) {
    return CloudNodes.expectsController(spec)
        && (CloudNodes.isSwitched(spec, facts) || CloudNodes.haveNoController(spec, facts));
  }

  /**
   * The taint of new Nodes that a pod network must tolerate. The controller that removes it may
   * need that network.
   */
  public static Optional<String> taint(ClusterSpec spec) {
    return Optional.of(CloudNodes.TAINT).filter(_ -> CloudNodes.areUsed(spec));
  }

  /**
   * Whether the Node may report {@code address} as its internal one, although the cluster file has
   * another. A controller may list the node's address as external, next to a private one or alone.
   */
  public static boolean mayReport(ClusterSpec spec, HostFacts host, String address) {
    return CloudNodes.areUsed(spec)
        && (address.isEmpty() || host.bindings().local().contains(address));
  }

  /** The problem of a Ready Node that should have been initialized by now. */
  static Optional<Problem> problem(
      ClusterSpec spec, ClusterApi api, NodeSpec node, ClusterApi.KubeNode seen) {
    return CloudNodes.areUsed(spec)
            && CloudNodes.isUninitialized(seen)
            && !CloudNodes.awaitUser(spec, api)
        ? Optional.of(
            Problem.error(
                CloudError.NODE_UNINITIALIZED,
                node.name().value(),
                "has not been initialized by the cloud controller manager",
                CloudNodes.ADVICE))
        : Optional.empty();
  }

  /** Whether {@code workload} waits for something that the user has to install. */
  static boolean excuses(ClusterSpec spec, ClusterApi api, ClusterApi.Workload workload) {
    return (MissingNetwork.isAwaited(spec, api) && !workload.name().equals("kube-proxy"))
        || (workload.kind().equals("Deployment")
            && CloudNodes.awaitUser(spec, api)
            && CloudNodes.blockPods(api))
        || (workload.name().equals("coredns") && MissingNetwork.awaitsServiceProxy(spec, api));
  }
}
