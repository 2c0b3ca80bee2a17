package dev.mainstay.cluster.upkeep;

import dev.mainstay.cluster.facts.HostService;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.NodeFiles;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.model.CertificateSpec;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.GoDuration;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Role;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** The scripts and systemd units with which a node maintains itself. */
public final class UpkeepFeature implements Feature {
  @Override
  public NodeFiles files(ClusterSpec spec) {
    Map<Role, List<HostFile>> byRole = new ConcurrentHashMap<>();
    return (node, _) -> byRole.computeIfAbsent(node.role(), _ -> of(spec, node));
  }

  /** The files of {@code node}, including those that must be absent. */
  static List<HostFile> of(ClusterSpec spec, NodeSpec node) {
    return Stream.of(
            renewal(spec),
            node.isMaster() ? defrag() : List.<HostFile>of(),
            HostService.METRICS.files(
                "write Prometheus metrics",
                Scripts.onHost("upkeep/metrics"),
                "OnActiveSec=30s\nOnUnitInactiveSec=1min\nAccuracySec=10s"),
            HostService.REPAIR.files(
                "repair /etc/hosts and the local proxy", Scripts.onHost("upkeep/repair"), ""))
        .flatMap(List::stream)
        .toList();
  }

  private static List<HostFile> renewal(ClusterSpec spec) {
    CertificateSpec certificates = spec.certificates();
    if (certificates.renewal() == CertificateSpec.Renewal.MANUAL) {
      return HostService.RENEWAL.absent();
    }
    String networks = spec.network().services() + "," + spec.network().pods();
    return HostService.RENEWAL.files(
        "renew certificates that are due",
        Scripts.onHost("upkeep/renewal")
            .replace("@VALIDITY@", GoDuration.text(certificates.validity()))
            .replace("@KUBELET_VALIDITY@", GoDuration.text(certificates.kubeletValidity()))
            .replace("@NETWORKS@", networks.replace(',', ' ')),
        // The first run starts immediately, because certificates may have expired before the boot.
        "OnActiveSec=1s\nOnUnitInactiveSec=1min\nAccuracySec=1s");
  }

  private static List<HostFile> defrag() {
    return HostService.DEFRAG.files(
        "defragment etcd if needed",
        Scripts.onHost("upkeep/defrag"),
        "OnActiveSec=1h\nOnUnitInactiveSec=1h\nRandomizedDelaySec=10min");
  }
}
