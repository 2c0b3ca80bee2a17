package dev.mainstay.cluster.network.policies;

import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Networks;
import java.util.stream.Collectors;

/**
 * The objects that run kube-router as a policy controller only.
 *
 * @param digest identifies {@code text}; the DaemonSet and its pods have it as a label
 */
public record PolicyManifest(String text, String digest) {
  /** The name of every object. It differs from upstream's, which the user may have installed. */
  static final String NAME = "mainstay-network-policies";

  private static final String DEFAULT_NODE_PORTS = "30000-32767";

  /** The manifest that runs {@code image} in the cluster of {@code spec}. */
  static PolicyManifest of(ClusterSpec spec, String image) {
    Networks pods = spec.network().pods();
    String nodePorts = spec.settings().apiServer().getOrDefault("service-node-port-range", "");
    String text =
        Scripts.resource("network/policies/controller.yaml")
            .replace("@NAME@", NAME)
            .replace("@IMAGE@", image)
            .replace("@IPV4@", String.valueOf(pods.of(false).isPresent()))
            .replace("@IPV6@", String.valueOf(pods.of(true).isPresent()))
            .replace("@IPTABLES@", iptables(pods.first()))
            .replace("@TABLES@", tables(spec))
            .replace("@PROXY_TABLES@", proxyTables(spec))
            .replace(
                "@SERVICES@",
                spec.network().services().all().stream()
                    .map(Cidr::toString)
                    .collect(Collectors.joining(",")))
            // kube-router does not start with the other forms that the API server accepts
            .replace(
                "@NODE_PORTS@", nodePorts.matches("[0-9]+-[0-9]+") ? nodePorts : DEFAULT_NODE_PORTS)
            .replace("@ENDPOINT_NAME@", spec.domain().endpointName())
            .replace("@ENDPOINT_PORT@", String.valueOf(ClusterSpec.ENDPOINT_PORT));
    String digest = HostFile.sha256(text).substring(0, 16);
    return new PolicyManifest(text.replace("@DIGEST@", digest), digest);
  }

  /** The programs whose tables kube-proxy writes too. */
  private static String proxyTables(ClusterSpec spec) {
    return spec.network().hasKubeProxy()
            && !"nftables".equals(spec.settings().kubeProxy().get("mode"))
        ? tables(spec)
        : "";
  }

  private static String tables(ClusterSpec spec) {
    return spec.network().pods().all().stream()
        .map(PolicyManifest::iptables)
        .collect(Collectors.joining(" "));
  }

  private static String iptables(Cidr network) {
    return network.isIpv6() ? "ip6tables" : "iptables";
  }
}
