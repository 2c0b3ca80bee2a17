package dev.mainstay.cluster.nodes.shutdown;

import dev.mainstay.cluster.facts.HostService;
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
 * Supports each kubelet that has a shutdown grace period, and each node that can be fenced. logind
 * must allow the delay. A service announces the shutdown to the masters, and removes the
 * terminating pods from their Services.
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
      boolean deletesPods =
          periods.isEnabled() && spec.get(FailoverKeys.FAILOVER).fast().isPresent();
      if (!deletesPods && !spec.get(FailoverKeys.FAILOVER).fences()) {
        return Stream.concat(Stream.of(LOGIND), HostService.SHUTDOWN.paths().stream())
            .filter(host.installed()::hasFile)
            .map(HostFile::absent)
            .toList();
      }
      List<HostFile> files =
          new ArrayList<>(
              HostService.SHUTDOWN.files(
                  "announce a shutdown, and remove pods from their Services",
                  script.replace("@GROUPS@", deletesPods ? periods.forScript() : ""),
                  "ExecStop=-/bin/bash /etc/mainstay/shutdown.sh stop\nNotifyAccess=all\n"
                      + HostService.QUICK_STOP));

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
            withoutLogind(input.spec(), input.facts()),
            fencedDuringReboots(input.spec(), input.facts()))
        .toList();
  }

  static Stream<Problem> fencedDuringReboots(ClusterSpec spec, ClusterFacts facts) {
    return facts
        .hostsOf(spec.nodes())
        .filter(_ -> spec.get(FailoverKeys.FAILOVER).fences())
        .filter(host -> host.settings().hazards().containsKey("no-logind"))
        .map(host ->
            Problem.warning(
                ShutdownError.FENCING_WITHOUT_GRACEFUL_SHUTDOWN,
                host.node().value(),
                "can be fenced if you reboot it yourself, because it needs D-Bus and systemd-logind"
                    + " to announce its shutdown reliably",
                "Install and start both, or let Mainstay reboot the node."));
  }

  @Override
  public List<Problem> assess(ClusterState cluster) {
    return Stream.concat(
            withoutLogind(cluster.spec(), cluster.facts()),
            gracefulNodesWith("no-inhibitor", cluster.spec(), cluster.facts())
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
    return gracefulNodesWith("no-logind", spec, facts)
        .map(node ->
            Problem.warning(
                ShutdownError.LOGIND_UNAVAILABLE,
                node,
                "D-Bus or systemd-logind is not available, so a reboot does not terminate pods"
                    + " gracefully",
                "Install and start both, then restart the kubelet. To turn graceful shutdown off"
                    + " instead, set `kubelet: {shutdownGracePeriod: 0s}` for this node."));
  }

  private static Stream<String> gracefulNodesWith(
      String hazard, ClusterSpec spec, ClusterFacts facts) {
    return facts
        .hostsOf(spec.nodes())
        .filter(host -> host.settings().hazards().containsKey(hazard))
        .filter(host -> GracePeriods.of(spec.settingsOf(host.node()).kubelet()).isEnabled())
        .map(host -> host.node().value());
  }
}
