package dev.mainstay.cluster.checks.hosts;

import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.HostPaths;
import dev.mainstay.cluster.facts.HostProblems;
import dev.mainstay.cluster.facts.HostsBlock;
import dev.mainstay.cluster.facts.NodeIdentity;
import dev.mainstay.cluster.facts.StaticPodState;
import dev.mainstay.cluster.health.ClusterHealth;
import dev.mainstay.cluster.health.StatusError;
import dev.mainstay.cluster.hosts.containerd.RuntimeBinaries;
import dev.mainstay.cluster.hosts.files.HostDrift;
import dev.mainstay.cluster.hosts.files.HostFiles;
import dev.mainstay.cluster.nodes.reconfigure.NodeDrift;
import dev.mainstay.cluster.nodes.reconfigure.PlanPermissions;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.pipeline.NodeFiles;
import dev.mainstay.cluster.proxy.ProxyConfig;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Reports how a provisioned node differs from the cluster file. A pure function. */
final class NodeDriftProblems {
  private static final Set<String> PODS_NEED = Set.of("containerd", "kubelet");

  private NodeDriftProblems() {}

  /**
   * The differences, except those that {@link AssessNode} reports: /etc/hosts and a stopped proxy.
   */
  static List<Problem> of(
      ClusterSpec spec,
      NodeSpec node,
      HostFacts host,
      HostsBlock block,
      ClusterFacts facts,
      NodeFiles features) {
    List<HostFile> wanted =
        HostFiles.of(
            spec,
            node,
            host,
            host.identity().map(NodeIdentity::clusterId).orElse(""),
            Optional.empty(),
            node.isMaster() ? ProxyConfig.Mode.SELF : ProxyConfig.Mode.OTHERS,
            features);
    HostDrift drift = HostDrift.of(spec, node, host, wanted, block, 0);

    List<String> differs = new ArrayList<>();
    drift.files().stream()
        // a round trip of this moment, which a busy host makes long; plan looks at that
        .filter(file -> drift.suits(file).isEmpty())
        .forEach(file ->
            differs.add(
                file.path()
                    + (file.isAbsent()
                        ? " should not exist"
                        : " is missing, outdated or modified")));
    if (drift.authorityLost()) {
      differs.add(ProxyConfig.AUTHORITY + " is missing or modified");
    }
    HostProblems problems = new HostProblems(node.name().value(), new ArrayList<>());
    drift
        .kernel()
        .forEach(parameter ->
            problems.error(
                StatusError.KERNEL_PARAMETER_CHANGED,
                parameter + ", so pods on this node cannot reach other pods",
                ClusterHealth.REPAIR));
    for (String unit : drift.unitsDown()) {
      if (PODS_NEED.contains(unit) && !host.installed().isActive(unit)) {
        // its Node is called Ready for a while yet
        problems.all().add(ClusterHealth.notRunning(node.name().value(), unit));
      } else if (!unit.equals("mainstay-proxy") || host.installed().isActive(unit)) {
        differs.add(
            (unit.contains(".") ? unit : unit + ".service")
                + " is not running or is not enabled at boot");
      }
    }
    drift
        .proxyElsewhere()
        .filter(_ -> drift.hosts().isEmpty())
        .ifPresent(to ->
            differs.add(
                "the running local proxy forwards to "
                    + to
                    + ", which does not match the cluster file"));
    NodeDrift nodeDrift = NodeDrift.of(spec, node, host, facts.api());
    nodeDrift
        .move()
        // that it moved is what the report of another machine under its name looks like
        .filter(_ -> facts.doubled(spec, node).isEmpty())
        .ifPresent(move -> differs.add(move.toString()));
    differs.addAll(nodeDrift.phrases());
    differs.addAll(PlanPermissions.differences(spec, node, host));
    for (StaticPodState.Stale stale : host.staleComponents()) {
      differs.remove(stale.difference());
      problems.error(StatusError.STATIC_POD_OUTDATED, stale.difference(), ClusterHealth.REPAIR);
    }
    if (drift.hasNewDropIns()) {
      differs.add(
          "containerd has not loaded the latest changes in " + HostPaths.CONTAINERD_DROP_INS);
    }
    problems.all().addAll(RuntimeBinaries.missing(spec, node, host));
    differs.forEach(
        what -> problems.warning(StatusError.CONFIGURATION_DRIFT, what, ClusterHealth.REPAIR));
    return problems.all();
  }
}
