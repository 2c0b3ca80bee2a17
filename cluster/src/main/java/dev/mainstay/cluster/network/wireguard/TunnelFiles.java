package dev.mainstay.cluster.network.wireguard;

import dev.mainstay.cluster.facts.HostService;
import dev.mainstay.cluster.facts.TunnelState;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NetworkSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** The files of the tunnel's service. Its key and its list of peers are not among them. */
final class TunnelFiles {

  private static final String SETTINGS = "/etc/mainstay/wireguard.env";
  private static final String MODE = "/etc/mainstay/wireguard-mode";
  private static final String BEFORE_KUBELET =
      "/etc/systemd/system/kubelet.service.d/30-mainstay-wireguard.conf";

  static final List<String> PATHS = List.of(SETTINGS, MODE, BEFORE_KUBELET, PeerList.FILE);

  private TunnelFiles() {}

  static List<HostFile> of(ClusterSpec spec) {
    NetworkSpec network = spec.network();
    List<HostFile> files =
        new ArrayList<>(
            HostService.WIREGUARD.files(
                "WireGuard tunnel for the traffic of pods",
                Scripts.onHost("network/wireguard/wireguard"),
                HostService.QUICK_STOP));
    files.add(
        new HostFile(
            SETTINGS,
            "644",
            "networks='%s' network_mtu=%s vxlan_overhead=%d wireguard_overhead=%d\n"
                .formatted(
                    network.pods().all().stream()
                        .map(Cidr::toString)
                        .collect(Collectors.joining(" ")),
                    network.mtu().isPresent() ? network.mtu().getAsInt() : "",
                    network.vxlanOverhead(),
                    wireGuardOverhead(spec))));
    files.add(
        new HostFile(
            BEFORE_KUBELET,
            "644",
            """
            # Written by Mainstay: no pod may send clear text, even if the tunnel's service is disabled.
            [Service]
            ExecStartPre=-/bin/bash /etc/mainstay/wireguard.sh load
            """));
    return files;
  }

  /** The first mode of a new tunnel. A host without this file requires encryption. */
  static HostFile firstMode(boolean isRequired) {
    return isRequired
        ? HostFile.absent(MODE)
        : new HostFile(MODE, "644", TunnelState.Mode.STANDBY.word() + "\n");
  }

  /** The tunnel uses the IP family of the nodes' addresses. */
  static int wireGuardOverhead(ClusterSpec spec) {
    return spec.network().pods().first().isIpv6() ? 80 : 60;
  }
}
