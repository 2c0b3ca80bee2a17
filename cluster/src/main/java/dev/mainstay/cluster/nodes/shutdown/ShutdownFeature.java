package dev.mainstay.cluster.nodes.shutdown;

import dev.mainstay.cluster.hosts.HostService;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.NodeFiles;
import dev.mainstay.cluster.pipeline.PlanInput;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.file.FailoverKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Supports each kubelet that has a shutdown grace period. logind must allow the delay, and a
 * service removes the terminating pods from their Services.
 */
public final class ShutdownFeature implements Feature {
  /** The last name wins, and the file of unattended-upgrades sorts after the kubelet's own. */
  static final String LOGIND = "/etc/systemd/logind.conf.d/zz-mainstay.conf";

  /** The delay that unattended-upgrades needs. */
  private static final long MINIMUM_DELAY_SECONDS = 30;

  @Override
  public List<String> paths() {
    return List.of(LOGIND);
  }

  @Override
  public NodeFiles files(ClusterSpec spec) {
    String script =
        Scripts.onHost("nodes/shutdown/shutdown")
            .replace("@SUFFIX@", spec.nodeNames().suffix(spec.domain()));
    return (node, host) -> {
      GracePeriods periods = GracePeriods.of(spec.settingsOf(node).kubelet());
      // An older cluster opts in with this key. A new one always has a value.
      if (!periods.isEnabled() || spec.get(FailoverKeys.FAILOVER).fast().isEmpty()) {
        return Stream.concat(Stream.of(LOGIND), HostService.SHUTDOWN.paths().stream())
            .filter(host.installed()::hasFile)
            .map(HostFile::absent)
            .toList();
      }
      List<HostFile> files =
          new ArrayList<>(
              HostService.SHUTDOWN.files(
                  "remove pods from their Services during a shutdown",
                  script.replace("@GROUPS@", periods.forScript()),
                  HostService.QUICK_STOP));

      files.add(
          new HostFile(
              LOGIND,
              "644",
              """
              # Written by Mainstay: the kubelet delays a shutdown while it terminates pods.
              [Login]
              InhibitDelayMaxSec=%s
              """
                  .formatted(Math.max(MINIMUM_DELAY_SECONDS, periods.totalSeconds()))));
      return files;
    };
  }

  @Override
  public List<Problem> warnings(PlanInput input) {
    return Stream.concat(
            withoutLogind(input.spec(), input.facts()), fencedDuringReboots(input.spec()))
        .toList();
  }

  static Stream<Problem> fencedDuringReboots(ClusterSpec spec) {
    if (!spec.get(FailoverKeys.FAILOVER).fences()
        || spec.nodes().stream()
            .allMatch(node -> GracePeriods.of(spec.settingsOf(node).kubelet()).isEnabled())) {
      return Stream.of();
    }
    return Stream.of(
        Problem.warning(
            ShutdownError.FENCING_WITHOUT_GRACEFUL_SHUTDOWN,
            "failover.fence",
            "can power off a node that you reboot yourself, because not all nodes have graceful"
                + " node shutdown",
            "Set `shutdownGracePeriodByPodPriority` under `kubelet`, or let Mainstay reboot the"
                + " nodes."));
  }

  @Override
  public List<Problem> assess(ClusterState cluster) {
    return Stream.concat(
            withoutLogind(cluster.spec(), cluster.facts()),
            nodesWith("no-inhibitor", cluster.spec(), cluster.facts())
                .map(node ->
                    Problem.warning(
                        ShutdownError.SHUTDOWN_INHIBITOR_MISSING,
                        node,
                        "the kubelet holds no inhibitor lock, so a reboot does not terminate pods"
                            + " gracefully",
                        "Find the cause with `journalctl -u kubelet | grep -i shutdown` on the"
                            + " node. Then run `systemctl restart kubelet`, because the kubelet"
                            + " does not retry.")))
        .toList();
  }

  private static Stream<Problem> withoutLogind(ClusterSpec spec, ClusterFacts facts) {
    return nodesWith("no-logind", spec, facts)
        .map(node ->
            Problem.warning(
                ShutdownError.LOGIND_UNAVAILABLE,
                node,
                "D-Bus or systemd-logind is not available, so a reboot does not terminate pods"
                    + " gracefully",
                "Install and start both, then restart the kubelet. To turn graceful shutdown off"
                    + " instead, set `kubelet: {shutdownGracePeriod: 0s}` for this node."));
  }

  private static Stream<String> nodesWith(String hazard, ClusterSpec spec, ClusterFacts facts) {
    return facts
        .hostsOf(spec.nodes())
        .filter(host -> host.settings().hazards().containsKey(hazard))
        .filter(host -> GracePeriods.of(spec.settingsOf(host.node()).kubelet()).isEnabled())
        .map(host -> host.node().value());
  }
}
