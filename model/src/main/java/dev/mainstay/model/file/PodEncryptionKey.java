package dev.mainstay.model.file;

import static dev.mainstay.model.file.Key.key;

import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NetworkSpec;
import java.util.Optional;

/** Declares and reads the {@code network.encrypt} key. */
public final class PodEncryptionKey {

  /** Empty if the cluster file leaves it to the cluster's default. */
  public static final FeatureKey<Optional<Boolean>> ENCRYPT =
      key(
              "encrypt",
              Type.BOOLEAN,
              "Whether WireGuard [encrypts the traffic of pods](../tasks/encrypt-traffic.md)"
                  + " between nodes. It needs flannel with the backend `vxlan`, or Cilium.")
          .defaultRule(
              "`true` with flannel's `vxlan`, and for new clusters with Cilium. Otherwise `false`,"
                  + " also for adopted clusters.")
          .elsewhereCalled("encryption", "wireguard")
          .example("network: {encrypt: false}")
          .onChange(
              "With flannel, pods keep running and their connections stay open. Cilium's pods"
                  + " restart.")
          .readAs(Optional.empty(), PodEncryptionKey::read, Optional::orElseThrow);

  private PodEncryptionKey() {}

  /** {@code file} with the default of a cluster that has neither been adopted nor predates it. */
  public static ClusterSpec asNewCluster(ClusterSpec file) {
    NetworkSpec network = file.network();
    return file.get(ENCRYPT).isEmpty()
            && (network.usesFlannelVxlan() || network.plugin() == NetworkSpec.Plugin.CILIUM)
        ? file.with(ENCRYPT, Optional.of(true))
        : file;
  }

  /** Whether the hosts run a tunnel under flannel. The default must be applied to {@code spec}. */
  public static boolean usesHostTunnel(ClusterSpec spec) {
    return spec.get(ENCRYPT).orElse(false) && !usesCilium(spec);
  }

  /** Whether Cilium encrypts. The default must be applied to {@code spec}. */
  public static boolean usesCilium(ClusterSpec spec) {
    return spec.get(ENCRYPT).orElse(false) && spec.network().plugin() == NetworkSpec.Plugin.CILIUM;
  }

  private static Optional<Optional<Boolean>> read(Section network, String name) {
    Optional<Boolean> encrypts = network.bool(name);
    if (encrypts.orElse(false)
        && network.text("backend").equals(Optional.of(NetworkSpec.Backend.HOST_GW.word()))) {
      network.error(
          ClusterFileError.INVALID_VALUE,
          name,
          "the backend host-gw has no tunnel that could be encrypted",
          "Remove this key, or create the cluster with the backend `vxlan`.");
    }
    return Optional.of(encrypts);
  }
}
