package dev.mainstay.cluster.network.pods;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.network.NetworkError;
import dev.mainstay.cluster.plan.BundleImages;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NetworkSpec;
import dev.mainstay.model.Networks;
import dev.mainstay.model.storage.FileErrors;
import dev.mainstay.model.storage.YamlText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The manifests of the network plugin that the cluster file selects. */
public final class NetworkManifests {
  private NetworkManifests() {}

  /**
   * YAML texts in the order in which they are applied; empty if the plugin is not flannel and the
   * cluster file lists no manifests.
   *
   * @throws Failure.InvalidFile if one of the user's own cannot be read
   */
  public static List<String> of(ClusterSpec spec, Bundle bundle) {
    if (spec.network().plugin() == NetworkSpec.Plugin.FLANNEL) {
      boolean isTunnel = spec.network().usesFlannelVxlan();
      return List.of(
          Scripts.resource("network/pods/flannel.yaml")
              .replace("@ADDRESS@", addressFlag(spec.network()))
              .replace(
                  "@BACKEND@",
                  "{\"Type\": \"%s\"%s}"
                      .formatted(
                          spec.network().backend().word(),
                          isTunnel ? flannelMtu(spec.network(), ", \"MTU\": %d") : ""))
              // host-gw has no MTU setting, so the CNI plugin is given the MTU directly
              .replace("@BRIDGE_MTU@", isTunnel ? "" : flannelMtu(spec.network(), ", \"mtu\": %d"))
              // flannel reads its configuration once, so a new MTU has to replace its pods
              .replace(
                  "@ANNOTATIONS@",
                  flannelMtu(spec.network(), "\n      annotations: {mainstay.dev/mtu: \"%d\"}"))
              .replace("@NETWORK@", flannelNetwork(spec.network().pods()))
              .replace("@ENDPOINT_NAME@", spec.domain().endpointName())
              .replace("@ENDPOINT_PORT@", String.valueOf(ClusterSpec.ENDPOINT_PORT))
              .replace("@IMAGE@", BundleImages.require(bundle, "flannel")));
    }
    List<String> manifests = new ArrayList<>();
    for (Path file : spec.network().manifests()) {
      try {
        manifests.add(YamlText.read(file));
      } catch (IOException unreadable) {
        throw new Failure.InvalidFile(
            NetworkError.NETWORK_MANIFEST_UNREADABLE,
            "network.manifests: cannot read " + file + ": " + FileErrors.reason(unreadable),
            "Check that the file exists. Paths are relative to the cluster file.");
      }
    }
    return manifests;
  }

  /** The part of flannel's net-conf.json that says which addresses pods have. */
  static String flannelNetwork(Networks pods) {
    String ipv4 = pods.of(false).map("\"Network\": \"%s\""::formatted).orElse("");
    String ipv6 =
        pods.of(true).map("\"EnableIPv6\": true, \"IPv6Network\": \"%s\""::formatted).orElse("");
    return ipv4.isEmpty()
        ? "\"EnableIPv4\": false, " + ipv6
        : ipv4 + (ipv6.isEmpty() ? "" : ", " + ipv6);
  }

  /** {@code format} with the MTU that flannel is given; empty if the cluster file sets none. */
  private static String flannelMtu(NetworkSpec network, String format) {
    // flannel subtracts 50 bytes for its tunnel, but over IPv6 the tunnel needs 70
    int reserve = network.usesFlannelVxlan() && network.pods().of(true).isPresent() ? 20 : 0;
    return network.mtu().isEmpty() ? "" : format.formatted(network.mtu().getAsInt() - reserve);
  }

  /** flannel takes an IPv6 address in {@code --iface} for the node's IPv4 address. */
  private static String addressFlag(NetworkSpec network) {
    if (!network.pods().first().isIpv6()) {
      return "";
    }
    if (network.pods().isDualStack()) {
      return "\n        - --public-ipv6=$(HOST_IP)";
    }
    // host-gw exits if the public address differs from that one.
    return network.usesFlannelVxlan() ? "" : "\n        - --public-ip=$(HOST_IP)";
  }
}
