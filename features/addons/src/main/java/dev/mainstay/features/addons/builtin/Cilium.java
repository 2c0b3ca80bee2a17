package dev.mainstay.features.addons.builtin;

import dev.mainstay.cluster.health.NodeStartup;
import dev.mainstay.model.AddonSource;
import dev.mainstay.model.AddonSpec;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.IngressSpec;
import dev.mainstay.model.NetworkSpec;
import dev.mainstay.model.file.PodEncryptionKey;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** The add-on that {@code network.plugin: cilium} implies. */
public final class Cilium {
  /** Each node pulls more than 200 MB of images. */
  private static final Duration TIMEOUT = Duration.ofMinutes(15);

  private Cilium() {}

  /** The add-on, with the settings of the entry {@code addons.cilium}. Empty for other plugins. */
  public static Optional<AddonSpec> addon(ClusterSpec spec) {
    if (spec.network().plugin() != NetworkSpec.Plugin.CILIUM) {
      return Optional.empty();
    }
    AddonSource source = new AddonSource.None();
    AddonSpec own =
        spec.addons().stream()
            .filter(addon -> addon.name().equals(AddonSpec.CILIUM))
            .findFirst()
            .orElse(AddonSpec.of(AddonSpec.CILIUM, "", source));
    Duration timeout = own.timeout().equals(AddonSpec.DEFAULT_TIMEOUT) ? TIMEOUT : own.timeout();
    return Optional.of(
        new AddonSpec(
            AddonSpec.CILIUM,
            "kube-system",
            source,
            own.values(),
            own.images(),
            own.isAwaited(),
            timeout,
            own.ignoreDrift(),
            own.ignoreFields(),
            own.serverSideApply()));
  }

  /** The values that fit Cilium's chart to the cluster, as JSON. */
  public static String values(ClusterSpec spec) {
    NetworkSpec network = spec.network();
    ObjectNode values =
        JsonMapper.shared()
            .createObjectNode()
            // its pods use the host's network, so they reach the local proxy without any Service
            .put("k8sServiceHost", spec.domain().endpointName())
            .put("k8sServicePort", ClusterSpec.ENDPOINT_PORT)
            .put("kubeProxyReplacement", !network.hasKubeProxy())
            .put("rollOutCiliumPods", true);
    // Only its replacement of kube-proxy implements host ports.
    if (network.hasKubeProxy() && IngressSpec.of(spec).expose().isPresent()) {
      values.putObject("cni").put("chainingMode", "portmap");
    }
    // the controller manager assigns each node a part of network.pods
    values.putObject("ipam").put("mode", "kubernetes");
    values.putObject("ipv4").put("enabled", network.pods().of(false).isPresent());
    values.putObject("ipv6").put("enabled", network.pods().of(true).isPresent());
    values
        .putObject("k8s")
        .put("requireIPv4PodCIDR", network.pods().of(false).isPresent())
        .put("requireIPv6PodCIDR", network.pods().of(true).isPresent());
    if (spec.masters().getFirst().address().isIpv6()) {
      values.put("underlayProtocol", "ipv6");
    }
    if (PodEncryptionKey.usesCilium(spec)) {
      values.putObject("encryption").put("enabled", true).put("type", "wireguard");
    }
    network.mtu().ifPresent(mtu -> values.put("MTU", mtu));
    // two replicas of the operator cannot share a node
    values
        .putObject("operator")
        .put("replicas", Math.min(2, spec.nodes().size()))
        .put("rollOutPods", true);
    values.putObject("hubble").putObject("peerService").put("clusterDomain", network.dnsDomain());
    Optional<String> taint = NodeStartup.taint(spec);
    if (taint.isPresent()) {
      for (String part :
          List.of("/hubble/relay", "/hubble/ui", "/certgen", "/clustermesh/apiserver")) {
        values
            .withObject(part)
            .putArray("tolerations")
            .addObject()
            .put("key", taint.get())
            .put("operator", "Exists");
      }
    }
    return values.toString();
  }
}
