package dev.mainstay.cluster.proxy;

import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.EndpointSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.file.FailoverKeys;
import java.util.List;

/**
 * The part of the proxy's configuration that fast failover needs. It forwards nothing. Its log
 * messages wake up the failover services, which then read the state of the checks.
 */
public final class FailoverChecks {
  private static final int KUBELET_PORT = 10250;
  private static final String API_LOG = "    log /run/mainstay-api-failover.sock local0 notice\n";

  private FailoverChecks() {}

  /** How often a master probes each node. It sends at most 500 probes a second. */
  public static long probeIntervalMillis(ClusterSpec spec) {
    return Math.max(200, Math.ceilDiv(spec.nodes().size(), 50) * 100L);
  }

  /** Continues the backend {@code masters}. */
  static String ofWorker(ClusterSpec spec) {
    return ifFast(spec, API_LOG);
  }

  /** A master's proxy forwards only to itself, but its pods use all masters. */
  static String ofMaster(ClusterSpec spec, NodeSpec master, ProxyTimeouts timeouts) {
    List<NodeSpec> others =
        spec.nodes().stream().filter(node -> !node.name().equals(master.name())).toList();
    return ifFast(
        spec,
        "backend apiservers\n"
            + API_LOG
            + ProxyConfig.healthChecks(timeouts.interval().toMillis())
            + ProxyConfig.servers(spec, spec.masters(), EndpointSpec.API_PORT)
            + """
            # The node's kernel responds to these probes. They end before the kubelet sees a connection.
            backend nodes
                no log
                no option log-health-checks
                log /run/mainstay-node-failover.sock local0 notice
                default-server check inter %sms fastinter 50ms fall 3 rise 1
            """
                .formatted(probeIntervalMillis(spec))
            + ProxyConfig.servers(spec, others, KUBELET_PORT));
  }

  /** A release removes the lines between the markers. */
  private static String ifFast(ClusterSpec spec, String lines) {
    return spec.get(FailoverKeys.FAILOVER).isFast()
        ? "# BEGIN failover\n" + lines + "# END failover\n"
        : "";
  }
}
