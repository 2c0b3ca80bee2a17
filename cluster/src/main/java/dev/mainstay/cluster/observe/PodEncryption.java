package dev.mainstay.cluster.observe;

import dev.mainstay.cluster.facts.ClusterIds;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.TunnelState;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.file.PodEncryptionKey;
import java.util.List;
import java.util.function.Predicate;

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
    long lead = 2 * tunnels.stream().filter(TunnelState::carriesTraffic).count() - tunnels.size();
    Predicate<TunnelState.Mode> occurs =
        mode -> tunnels.stream().anyMatch(tunnel -> tunnel.mode() == mode);
    // A host that has lost its files also requires the tunnel, although no probe may have passed.
    boolean isMajority = lead > 0 || (lead == 0 && !occurs.test(TunnelState.Mode.STANDBY));
    return PodEncryptionKey.usesHostTunnel(spec)
        && (tunnels.isEmpty() || (isMajority && occurs.test(TunnelState.Mode.REQUIRE)));
  }
}
