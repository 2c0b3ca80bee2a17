package dev.mainstay.cluster.nodes.remove;

import dev.mainstay.cluster.facts.Bindings;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.HostPaths;
import dev.mainstay.cluster.facts.HostReport;
import dev.mainstay.cluster.facts.NodeRuntime;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.nodes.NodeError;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.NodeRemoval;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Role;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the nodes that the cluster file has moved between masters and workers. Pure.
 *
 * <p>Such a node is removed like any other, so its host keeps nothing of the old role. The same
 * plan then joins it as an empty host.
 */
public final class RoleChanges {
  private static final Set<String> HOST_UNITS = Set.of("systemd-networkd", "NetworkManager");

  private RoleChanges() {}

  /** Whether the host of {@code node} is that node of this cluster, but has the other role. */
  static boolean isPending(ClusterSpec spec, ClusterFacts facts, NodeSpec node) {
    return facts.hostMatches(
        node,
        host ->
            host.hasOtherRole(node)
                && host.identity()
                    .filter(its ->
                        its.cluster().equals(spec.name().value())
                            && its.node().equals(node.name().value())
                            && (its.machineId().isEmpty()
                                || its.machineId().equals(host.machine().machineId()))
                            && facts
                                .hostsOf(spec.nodes())
                                .flatMap(other -> other.identity().stream())
                                .allMatch(other -> other.clusterId().equals(its.clusterId())))
                    .isPresent());
  }

  /**
   * The removal that the role of {@code now} requires; {@code last} is the node as last applied.
   */
  static Optional<NodeRemoval> removal(
      ClusterSpec spec, ClusterFacts facts, NodeSpec now, NodeSpec last) {
    boolean isPending = isPending(spec, facts, now);
    if (!isPending && last.role() == now.role()) {
      return Optional.empty();
    }
    NodeRemoval removal =
        new NodeRemoval(
            ExpectedRemovals.as(now.isMaster() ? Role.WORKER : Role.MASTER, now),
            NodeRemoval.Cause.ROLE_CHANGED,
            facts.host(now.name()).filter(_ -> isPending),
            Optional.empty(),
            facts.kubeNode(spec, now).isPresent(),
            ExpectedRemovals.membersOf(spec, last, facts.api().orElseThrow()));
    // An interrupted run may have reset the host without deleting its Node.
    return Optional.of(removal)
        .filter(_ ->
            isPending
                || facts.hostMatches(
                    now, host -> FindRemovals.wasReset(spec, facts, removal, host)));
  }

  /**
   * Refuses role changes unless their hosts respond, and a master that keeps its role serves the
   * API.
   */
  static void refuseUnsafe(ClusterSpec spec, ClusterFacts facts) {
    for (NodeSpec node : spec.nodes()) {
      if (facts.api().isEmpty() && isPending(spec, facts, node)) {
        throw new Failure.Refused(
            NodeError.ROLE_CHANGE_NEEDS_MASTER,
            "%s cannot become a %s, because no master that keeps its role serves the API"
                .formatted(node.name(), node.role().word()),
            "Nothing was changed. To exchange all masters, first promote the new ones, then demote"
                + " the old ones in a second apply. If the API is down, revert the edit and repair"
                + " the cluster first.");
      }
      if (facts.unreachable().containsKey(node.name())
          && facts.recordedInOtherRole(node).isPresent()) {
        throw new Failure.Refused(
            NodeError.ROLE_CHANGE_NEEDS_HOST,
            "%s cannot become a %s, because its host is unreachable"
                .formatted(node.name(), node.role().word()),
            "Nothing was changed. Restore access to the host, or revert the edit of the cluster"
                + " file.");
      }
    }
  }

  /**
   * The hosts of {@code facts}, with those that change their role as their reset will leave them.
   */
  public static Map<NodeName, HostFacts> hostsAfterReset(ClusterSpec spec, ClusterFacts facts) {
    Map<NodeName, HostFacts> hosts = new HashMap<>(facts.hosts());
    spec.nodes().stream()
        .filter(node -> isPending(spec, facts, node))
        .forEach(
            node -> hosts.computeIfPresent(node.name(), (_, host) -> afterReset(spec, node, host)));
    return hosts;
  }

  private static HostFacts afterReset(ClusterSpec spec, NodeSpec node, HostFacts host) {
    List<String> kept =
        HostPaths.providedByUser(spec, node).stream()
            .filter(path -> !path.startsWith("/etc/kubernetes/"))
            .toList();
    HostFacts.Installed installed = host.installed();
    HostFacts.Network network = host.network();
    Bindings bindings = host.bindings();
    // The reset of a worker keeps the data of another etcd, which a master cannot join with.
    boolean keepsEtcdData =
        node.isMaster() && host.traces().paths().contains(HostFacts.Traces.ETCD_DATA);
    return new HostFacts(
        host.node(),
        host.fingerprint(),
        host.machine(),
        host.os(),
        new HostFacts.Network(
            network.nameservers(),
            Map.of(),
            network.hostsFile().withoutBlock(),
            network.roundTrips()),
        Optional.empty(),
        Stage.EMPTY,
        new HostFacts.Installed(
            only(kept, installed.files()),
            only(kept, installed.modes()),
            only(HOST_UNITS, installed.units()),
            false,
            Set.of(),
            Set.of()),
        new HostFacts.Kubernetes(
            "", false, "", Optional.empty(), false, Optional.empty(), Optional.empty()),
        new HostFacts.Traces(keepsEtcdData ? Set.of(HostFacts.Traces.ETCD_DATA) : Set.of()),
        new Bindings(
            bindings.local(),
            bindings.second(),
            "",
            "",
            Map.of(),
            Map.of(),
            Set.of(),
            false,
            bindings.cloudInit(),
            Map.of(),
            Map.of()),
        host.settings(),
        NodeRuntime.NONE,
        HostReport.EMPTY);
  }

  private static Map<String, String> only(Collection<String> keys, Map<String, String> all) {
    Map<String, String> some = new HashMap<>(all);
    some.keySet().retainAll(keys);
    return Map.copyOf(some);
  }
}
