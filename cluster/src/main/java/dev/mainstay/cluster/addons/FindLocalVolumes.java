package dev.mainstay.cluster.addons;

import dev.mainstay.cluster.addons.releases.ChartError;
import dev.mainstay.cluster.api.ApiLists;
import dev.mainstay.cluster.nodes.data.LocalVolumes;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.NodeRemoval;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.volumes.VolumeAction;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Step;
import dev.mainstay.model.BuiltInAddon;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Finds the PersistentVolumes whose data is on a machine that leaves the cluster. */
public record FindLocalVolumes(Hosts hosts) {
  /**
   * One warning for each removed or replaced node that has such volumes, unless {@code plan} saves
   * them.
   */
  public List<Problem> find(ClusterSpec spec, ClusterFacts facts, Plan<Action> plan) {
    List<NodeSpec> masters = Observe.ready(spec, facts.hosts());
    if (facts.removals().isEmpty() || masters.isEmpty()) {
      return List.of();
    }
    Map<String, List<String>> byNode =
        LocalVolumes.byNode(
            new ApiLists(
                "the volumes on the nodes to be removed", new RemoteScripts(hosts), masters));
    for (Step<Action> step : plan.steps()) {
      if (step.action() instanceof VolumeAction action) {
        action
            .claims()
            .forEach(claim -> byNode.values().forEach(volumes -> volumes.remove(claim.toString())));
      }
    }
    byNode.values().removeIf(List::isEmpty);
    return facts.removals().stream()
        .flatMap(removal ->
            Stream.ofNullable(byNode.get(spec.kubernetesName(removal.node()).value()))
                .map(volumes -> warning(spec, removal, volumes)))
        .toList();
  }

  private static Problem warning(ClusterSpec spec, NodeRemoval removal, List<String> volumes) {
    boolean getsTainted =
        removal.cause() == NodeRemoval.Cause.ROLE_CHANGED
            && spec.node(removal.node().name())
                .filter(node -> node.isMaster() && !node.isSchedulable())
                .isPresent();
    return Problem.warning(
        ChartError.LOCAL_VOLUMES_ON_NODE,
        removal.node().name().value(),
        "the data of these volumes exists only on this machine: " + String.join(", ", volumes),
        getsTainted
            ? "Their pods cannot run on a master with a taint. Set `taints: []` on the node, or"
                + " move the data first."
            : removal.cause() == NodeRemoval.Cause.REBUILT
                    || removal.cause() == NodeRemoval.Cause.ROLE_CHANGED
                ? "Their pods cannot run until the node is back. Mainstay does not delete the data."
                : "Pods that use these volumes will stay Pending or start with empty directories. "
                    + (removal.serves() && spec.has(BuiltInAddon.LOCAL_STORAGE)
                        ? "To move the volumes of the add-on local-storage first, add"
                            + " `--move-volumes`. Copy any other data yourself."
                        : "Copy the data that you need first."));
  }
}
