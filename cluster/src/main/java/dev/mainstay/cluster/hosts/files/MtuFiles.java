package dev.mainstay.cluster.hosts.files;

import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.model.NetworkSpec;
import java.util.List;

/**
 * The unit that applies {@code network.mtu} on a node: it limits the size of TCP segments between
 * nodes, and sets the MTU of the pod interfaces that exist. Stopping it undoes both.
 */
final class MtuFiles {
  static final String UNIT = "mainstay-mtu";
  static final String SERVICE = "/etc/systemd/system/" + UNIT + ".service";
  private static final String SCRIPT = "/etc/mainstay/mtu.sh";

  private MtuFiles() {}

  /** The unit and its script; both absent if the cluster file sets no MTU. */
  static List<HostFile> of(NetworkSpec network) {
    if (network.mtu().isEmpty()) {
      return List.of(HostFile.absent(SERVICE), HostFile.absent(SCRIPT));
    }

    int overhead = network.backend() == NetworkSpec.Backend.HOST_GW ? 0 : network.vxlanOverhead();
    return List.of(
        new HostFile(SCRIPT, "755", Scripts.onHost("hosts/files/mtu")),
        new HostFile(
            SERVICE,
            "644",
            """
            [Unit]
            Description=Mainstay's limit on the size of packets between nodes
            # restarted with the firewall, which deletes every nftables table when it starts
            PartOf=nftables.service
            After=nftables.service
            Before=mainstay-proxy.service kubelet.service

            [Service]
            Type=oneshot
            RemainAfterExit=yes
            ExecStart=/bin/bash %1$s %2$d %3$d
            ExecStop=-/bin/bash %1$s default %3$d

            [Install]
            WantedBy=multi-user.target
            """
                .formatted(SCRIPT, network.mtu().getAsInt(), overhead)));
  }
}
