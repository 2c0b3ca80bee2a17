package dev.mainstay.cluster.observe;

import dev.mainstay.cluster.hosts.ClusterIds;
import dev.mainstay.cluster.hosts.HostFacts;
import dev.mainstay.cluster.hosts.TunnelState;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.file.PodEncryptionKey;
import java.util.List;

/** Decides whether a cluster encrypts the traffic of its pods. */
public final class PodEncryption {

  private PodEncryption() {}

  /** {@code file} with its cluster's default for {@code network.encrypt}. */
  public static ClusterSpec withDefault(ClusterSpec file, ClusterFacts facts) {
    return withDefault(file, facts, facts.clusterId().orElseGet(ClusterIds::generate));
  }

  /** Cilium cannot start to encrypt without a gap, so only its new clusters do so by default. */
  static ClusterSpec withDefault(ClusterSpec file, ClusterFacts facts, String clusterId) {
    boolean isDefault =
        file.network().usesFlannelVxlan() || ClusterIds.hasEncryptionDefaults(clusterId);
    return isDefault && !facts.isAdopted(file) ? PodEncryptionKey.asNewCluster(file) : file;
  }

  /**
   * Whether a node must use the hosts' tunnel from its start. Otherwise, a running cluster has yet
   * to prove that the tunnel works. A minority of nodes that has missed a change decides nothing.
   */
  public static boolean isRequired(ClusterSpec spec, ClusterFacts facts) {
    List<TunnelState> tunnels =
        facts.hosts().values().stream()
            .filter(HostFacts::isNode)
            .map(host -> host.runtime().tunnel())
            .toList();
    return PodEncryptionKey.usesHostTunnel(spec)
        && (tunnels.isEmpty()
            || (tunnels.stream().anyMatch(tunnel -> tunnel.mode() == TunnelState.Mode.REQUIRE)
                && 2 * tunnels.stream().filter(TunnelState::carriesTraffic).count()
                    >= tunnels.size()));
  }
}
