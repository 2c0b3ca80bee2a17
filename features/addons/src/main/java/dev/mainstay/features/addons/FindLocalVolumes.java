package dev.mainstay.features.addons;

import dev.mainstay.cluster.api.ApiLists;
import dev.mainstay.cluster.nodes.data.LocalVolumes;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.NodeRemoval;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.features.addons.releases.ChartError;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Finds the PersistentVolumes whose node leaves the cluster and joins again. */
public record FindLocalVolumes(Hosts hosts) {
  /** One warning for each such node that has volumes. */
  public List<Problem> find(ClusterSpec spec, ClusterFacts facts) {
    List<NodeSpec> masters = Observe.ready(spec, facts.hosts());
    if (facts.removals().stream().noneMatch(NodeRemoval::keepsMachine) || masters.isEmpty()) {
      return List.of();
    }
    Map<String, List<String>> byNode =
        LocalVolumes.byNode(
            new ApiLists(
                "the volumes on the nodes to be removed", new RemoteScripts(hosts), masters));
    return facts.removals().stream()
        .filter(NodeRemoval::keepsMachine)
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
            : "Their pods cannot run until the node is back. Mainstay does not delete the data.");
  }
}
